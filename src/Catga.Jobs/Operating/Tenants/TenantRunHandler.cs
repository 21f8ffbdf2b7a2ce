using Catga.Jobs.Entries;
using Catga.Jobs.Planning;
using Catga.Tenancy;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Operating;

/// <summary>Finds and changes the runs of one tenant, in a process that can use the store.</summary>
/// <remarks>
/// The requests have their own names, because a leader of an earlier release would ignore a new member, and apply the
/// request to all tenants. They contain the header name, because the leader may not declare tenants yet.
/// </remarks>
internal sealed class TenantRunHandler(
    IRunStore store, RunReader reader, BulkRunChanger changes, IOptions<JobOptions> options)
    : IRequestHandler<LocateRuns, IReadOnlyList<RunPlace>>, IRequestHandler<SearchTenantRuns, IReadOnlyList<JobRun>>,
        IRequestHandler<ChangeTenantRuns, int>
{
    public async ValueTask<CatgaResult<IReadOnlyList<RunPlace>>> HandleAsync(
        LocateRuns request, CancellationToken cancellationToken)
    {
        Tenant tenant = request.Tenant;
        Func<JobRun, string?>? assign = options.Value.TenantOfOlderWork;
        Guid[] derived = [.. request.Ids.Select(id => Tenant.Derive(tenant.Id, id))];
        Guid[] all = [.. request.Ids.Union(derived)];

        // In a transaction of the replicated store, the read of a batch would conflict with each change of its counts.
        IReadOnlyList<JobRun> found = request.IsBatch && store is OrderedJobStore { IsInTransaction: true } ordered
            ? await ordered.ReadCommittedAsync(entries => all.SelectMany(entries.FindRuns), cancellationToken)
                .ConfigureAwait(false)
            : [];
        if (!found.Any(run => TenantRuns.MayBelongTo(run, tenant, assign)))
            found = await store.FindRunsAsync(all, cancellationToken).ConfigureAwait(false);

        ILookup<Guid, JobRun> runs = found.ToLookup(run => run.Id);
        return request.Ids.Zip(derived, Locate).ToArray();

        // The other tenant's run may have been removed since, so the derived ID comes first.
        RunPlace Locate(Guid chosen, Guid own) =>
            runs[own].Concat(runs[chosen]).FirstOrDefault(run => TenantRuns.MayBelongTo(run, tenant, assign)) is { } run
                ? new(
                    run.Id,
                    Exists: true,
                    IsOpen: run.EndedAt is null || run.State == JobRunState.Failed,
                    IsOwnerUnknown: assign is null && !tenant.IsIn(run.Headers))
                : new(runs.Contains(chosen) ? own : chosen, Exists: false, IsOpen: false);
    }

    public ValueTask<CatgaResult<IReadOnlyList<JobRun>>> HandleAsync(
        SearchTenantRuns request, CancellationToken cancellationToken) => reader.HandleAsync(
            new SearchRuns(Restrict(request.Search, request.Tenant) with { IsOldestFirst = request.IsOldestFirst }),
            cancellationToken);

    public ValueTask<CatgaResult<int>> HandleAsync(ChangeTenantRuns request, CancellationToken cancellationToken) =>
        changes.HandleAsync(
            new ChangeRuns(Restrict(request.Search, request.Tenant), request.Action), cancellationToken);

    internal static RunSearch Restrict(RunSearch search, Tenant? tenant) => tenant is null ? search : search with
    {
        Owner = tenant,
        OwnersJob = search.Name is null ? null : TenantJobs.PrefixOf(tenant) + search.Name,
    };
}

/// <summary>Finds where a tenant's runs with these chosen IDs are. The response has one entry for each ID.</summary>
[MessageName("catga.jobs.locate_runs")]
internal sealed record LocateRuns(Tenant Tenant, IReadOnlyList<Guid> Ids, bool IsBatch = false)
    : IRequest<IReadOnlyList<RunPlace>>;

/// <summary>Where the run with a chosen ID is stored.</summary>
/// <param name="Id">The stored ID. If the tenant has no such run, the ID under which to add it.</param>
/// <param name="Exists">Whether the tenant has the run.</param>
/// <param name="IsOpen">Whether the run can still be executed.</param>
/// <param name="IsOwnerUnknown">Whether the run can also belong to another tenant.</param>
internal sealed record RunPlace(Guid Id, bool Exists, bool IsOpen, bool IsOwnerUnknown = false);

[MessageName("catga.jobs.search_tenant_runs")]
internal sealed record SearchTenantRuns(Tenant Tenant, RunSearch Search, bool IsOldestFirst)
    : IRequest<IReadOnlyList<JobRun>>;

[MessageName("catga.jobs.change_tenant_runs")]
internal sealed record ChangeTenantRuns(Tenant Tenant, RunSearch Search, RunAction Action) : IRequest<int>;
