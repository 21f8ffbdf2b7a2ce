using Catga.Tenancy;

namespace Catga.Jobs.Planning;

/// <summary>The stored form of the jobs that an application with tenants saves.</summary>
/// <remarks>
/// A job has no column for its tenant. So its name begins with a hash of the tenant, and its content begins with a
/// comment that has the header. The comment is empty for code without a tenant, and missing in a job that was saved
/// before tenants were declared.
/// </remarks>
internal static class TenantJobs
{
    private const string NameStart = "tenant";
    private const string CommentStart = "/*tenant";
    private const string CommentEnd = "*/";

    internal static string PrefixOf(Tenant tenant) => $"{NameStart}/{Tenant.Derive(tenant.Id, Guid.Empty):N}/";

    /// <summary>Removes the tenant's prefix from a stored name, if it has one.</summary>
    internal static string ChosenName(string stored) =>
        stored.Split('/', 3) is [NameStart, var hash, var name] && Guid.TryParseExact(hash, "N", out _) ? name : stored;

    /// <summary>Whether a job was saved before tenants were declared, and can belong to any of them.</summary>
    internal static bool IsUnassigned(JobRecord job) =>
        job.IsCreatedAtRunTime && !job.Content.StartsWith(CommentStart, StringComparison.Ordinal);

    internal static string WriteContent(string command, Tenant? tenant) => tenant is null
        ? $"{CommentStart}{CommentEnd}{command}"
        : $"{CommentStart} {Uri.EscapeDataString(tenant.Header)} {Uri.EscapeDataString(tenant.Id)}{CommentEnd}"
            + command;

    internal static (string Command, Tenant? Tenant) ReadContent(string content)
    {
        if (!content.StartsWith(CommentStart, StringComparison.Ordinal))
            return (content, null);

        int end = content.IndexOf(CommentEnd, StringComparison.Ordinal);
        return (
            content[(end + CommentEnd.Length)..],
            content[..end].Split(' ') is [_, var header, var id]
                ? new(Uri.UnescapeDataString(header), Uri.UnescapeDataString(id))
                : null);
    }
}
