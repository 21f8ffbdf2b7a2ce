using System.Security.Cryptography;
using System.Text;
using Catga.Messaging;

namespace Catga.Jobs.Planning;

/// <summary>Calculates the keys of runs. Digests have one length, and every database compares them exactly.</summary>
/// <remarks>Replicas of all releases must calculate the same key.</remarks>
internal static class RunKeys
{
    private const int Bytes = 16;

    internal static string OfMember(string queue, string value) => Digest($"{queue} member {value}");

    internal static string OfOrder(string queue, string handler, string key) =>
        Digest($"{queue} order {handler} {key}");

    internal static string OfJob(string queue, string job) => Digest($"{queue} job {job}");

    internal static string OfContent(string queue, JobRun run) =>
        Digest($"{queue} content {run.Message} {run.Content} {ContextOf(run)}");

    /// <summary>
    /// Describes the application's headers, such as the tenant, but not Catga's, whose IDs differ for each request.
    /// </summary>
    /// <param name="run">The run.</param>
    /// <param name="ignores">Selects further headers to omit, by their name.</param>
    internal static string ContextOf(JobRun run, Func<string, bool>? ignores = null) => string.Join(
        '\n',
        (run.Headers ?? MessageHeaders.None)
            .Where(header => !header.Key.StartsWith("catga-", StringComparison.Ordinal)
                && !ContextHeaders.BelongsToRun(header.Key) && ignores?.Invoke(header.Key) != true)
            .Select(header => $"{header.Key.ToUpperInvariant()} {header.Value}")
            .Order(StringComparer.Ordinal));

    private static string Digest(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, Bytes));
}
