using Catga.Messaging;
using Catga.Tenancy;

namespace Catga.Jobs.Planning;

/// <summary>The stored form of the runs of tenants. It has no clock and no store.</summary>
/// <remarks>
/// A run has the ID that its caller chose, so that an operator finds it by that ID. If another tenant's run has that
/// ID, the run gets a derived one, and its own tenant still sees the chosen ID.
/// </remarks>
internal static class TenantRuns
{
    private const string ChosenIdHeader = ContextHeaders.RunPrefix + "chosen-id";
    private const string NoTenantHeader = ContextHeaders.RunPrefix + "no-tenant";

    internal static CatgaError OwnerIsUnknown { get; } = CatgaError.Conflict(
        "This ID or name belongs to work that was stored before tenants were declared, so its tenant is unknown. Set "
        + "JobOptions.TenantOfOlderWork.");

    /// <summary>Whether a run belongs to a tenant, or may belong to it because no function assigns it.</summary>
    internal static bool MayBelongTo(JobRun run, Tenant tenant, Func<JobRun, string?>? assign = null) =>
        tenant.IsIn(run.Headers) || (IsUnassigned(run, tenant.Header) && (assign is null || assign(run) == tenant.Id));

    /// <summary>Whether a command was stored before tenants were declared, and can belong to any of them.</summary>
    internal static bool IsUnassigned(JobRun run, string header) =>
        run is { Job: "", IsDelivery: false }
        && Tenant.FindId(run.Headers, header) is null && run.Headers?.ContainsKey(NoTenantHeader) != true;

    /// <summary>Marks the run of code without a tenant, so that no tenant can reach it.</summary>
    internal static JobRun WithoutTenant(JobRun run) => run.WithHeader(NoTenantHeader, "true");

    /// <summary>Records the chosen ID of a run if it is stored under another one.</summary>
    /// <param name="run">The run.</param>
    /// <param name="chosenIds">The chosen IDs by their stored IDs; null if none differs.</param>
    internal static JobRun WithChosenId(JobRun run, IReadOnlyDictionary<Guid, Guid>? chosenIds) =>
        chosenIds?.TryGetValue(run.Id, out Guid chosen) == true ? RunIds.WithOtherId(run, ChosenIdHeader, chosen) : run;

    /// <summary>Returns the ID that the caller chose if it differs from the stored one; otherwise null.</summary>
    internal static Guid? FindChosenId(JobRun run) => RunIds.FindOtherId(run, ChosenIdHeader);

    /// <summary>Returns a run as its tenant sees it.</summary>
    internal static JobRun Show(JobRun run) => run.WithHeader(ChosenIdHeader, null)
        .WithHeader(JobRun.BatchHeader, run.Headers?.GetValueOrDefault(JobRun.BatchHeader)?.Split(' ')[^1]) with
    {
        Id = FindChosenId(run) ?? run.Id,
        Job = TenantJobs.ChosenName(run.Job),
    };
}
