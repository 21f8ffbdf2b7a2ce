using Catga.Cluster;
using Catga.Messaging.Values;
using Catga.Tenancy;

namespace Catga.Jobs.Operating;

/// <summary>Finds and changes the runs that match the searches of one caller.</summary>
internal sealed class RunSearcher(
    JobRequestSender sender, RunReader reader, BulkRunChanger bulk, TenantRunHandler tenantRuns,
    BatchItemHandler items, BulkChangeTracker tracker, TenantDeclaration? tenants = null)
{
    private const int MaxRecords = 1_000;

    private const int MaxSkipped = 10_000;

    /// <summary>Reads up to <paramref name="max"/> records, or fails if they don't fit in one page.</summary>
    internal static async ValueTask<CatgaResult<IReadOnlyList<T>>> ReadPageAsync<T>(
        int max, Func<int, ValueTask<CatgaResult<IReadOnlyList<T>>>> read)
    {
        if (max < 1)
            return CatgaError.Invalid($"The maximum number of results is {max}, but it must be at least 1.");

        CatgaResult<IReadOnlyList<T>> found = await read(int.Min(max, MaxRecords + 1)).ConfigureAwait(false);
        return found is not { IsSuccess: true, Value.Count: > MaxRecords } ? found : new CatgaError(
            ClusterErrorCodes.TooLarge,
            $"There are more than {MaxRecords} results. Ask for at most {MaxRecords}, and read the others in pages.");
    }

    internal ValueTask<CatgaResult<IReadOnlyList<JobRun>>> FindAsync(
        RunSearch search, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(search);
        return search.Skip is >= 0 and <= MaxSkipped
            ? ReadPageAsync(search.Max, max => FindPageAsync(Limit(search) with { Max = max }, cancellationToken))
            : new(CatgaError.Invalid(
                $"Skip is {search.Skip}, but it must be 0 to {MaxSkipped}. To reach other runs, narrow the search."));
    }

    private ValueTask<CatgaResult<IReadOnlyList<JobRun>>> FindPageAsync(
        RunSearch search, CancellationToken cancellationToken) => (search, FindTenant(search)) switch
        {
            ({ BatchId: not null }, var tenant) =>
                ReadAsync(items, new SearchBatchItems(search, tenant), cancellationToken),
            ({ After: not null }, _) =>
                new(CatgaError.Invalid("A search with After needs a BatchId. Use Skip instead.")),
            (_, { } tenant) =>
                ReadAsync(tenantRuns, new SearchTenantRuns(tenant, search, search.IsOldestFirst), cancellationToken),
            _ => ReadAsync(reader, new SearchRuns(search), cancellationToken),
        };

    // A large change takes longer than a follower waits for one response, so the follower polls its progress.
    internal ValueTask<CatgaResult<int>> ChangeAsync(
        RunSearch search, RunAction action, CancellationToken cancellationToken) =>
        RefuseBlank(search) is { } refusal ? new(refusal)
        : sender.Forwards ? ChangeAsync(search, action, static _ => { }, cancellationToken)
        : ChangeAtOnceAsync(search, action, cancellationToken);

    private ValueTask<CatgaResult<int>> ChangeAtOnceAsync(
        RunSearch search, RunAction action, CancellationToken cancellationToken) =>
        (search = Limit(search), FindTenant(search)) switch
        {
            ({ BatchId: not null }, var tenant) =>
                sender.SendAsync<ChangeBatchItems, int>(items, new(search, action, tenant), cancellationToken),
            (_, { } tenant) =>
                sender.SendAsync<ChangeTenantRuns, int>(tenantRuns, new(tenant, search, action), cancellationToken),
            _ => sender.SendAsync<ChangeRuns, int>(bulk, new(search, action), cancellationToken),
        };

    /// <summary>Changes runs without the time limit of a forwarded request, and reports their number so far.</summary>
    internal async ValueTask<CatgaResult<int>> ChangeAsync(
        RunSearch search, RunAction action, Action<int> report, CancellationToken cancellationToken)
    {
        if (RefuseBlank(search) is { } refusal)
            return refusal;

        for (ContinueBulkChange next = new(Guid.NewGuid(), Limit(search), action, FindTenant(search), Changed: 0); ;)
        {
            CatgaResult<BulkChangeProgress> progress = await sender
                .SendAsync<ContinueBulkChange, BulkChangeProgress>(tracker, next, cancellationToken)
                .ConfigureAwait(false);

            // During a rolling upgrade, the leader may not know the request yet.
            if (progress.Error?.Code == ClusterErrorCodes.UnknownMessage)
                return await ChangeAtOnceAsync(search, action, cancellationToken).ConfigureAwait(false);
            if (!progress.IsSuccess)
                return progress.Error;
            if (progress.Value.IsFinished)
                return progress.Value.Changed;

            next = next with { Changed = progress.Value.Changed };
            report(next.Changed);
        }
    }

    internal async ValueTask<CatgaResult<IReadOnlyList<JobRun>>> ReadAsync<TRequest>(
        IRequestHandler<TRequest, IReadOnlyList<JobRun>> handler, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<IReadOnlyList<JobRun>>
    {
        CatgaResult<IReadOnlyList<JobRun>> found =
            await sender.SendAsync(handler, request, cancellationToken).ConfigureAwait(false);
        return !found.IsSuccess ? found : found.Value
            .Select(run => run with { Content = ValueNotes.Remove(run.Content) })
            .Select(run => run with { Tenant = tenants?.Find(run.Headers)?.Id })
            .ToArray();
    }

    // An empty form field would otherwise change every run.
    private static CatgaError? RefuseBlank(RunSearch search)
    {
        ArgumentNullException.ThrowIfNull(search);
        return search.Text?.Trim() is "" || search.Name?.Trim() is ""
            ? CatgaError.Invalid("The Text or Name of the search is blank. To change all runs, leave it null.")
            : null;
    }

    private static RunSearch Limit(RunSearch search) => search with
    {
        Skip = int.Clamp(search.Skip, 0, MaxSkipped),
        Max = int.Clamp(search.Max, 1, MaxRecords),
        Text = string.IsNullOrEmpty(search.Text) ? null : search.Text.Replace('\0', '\uFFFD'),
    };

    private Tenant? FindTenant(RunSearch search) => search.Tenant is not { } id ? null : new(
        tenants?.Header ?? throw new InvalidOperationException(
            "The search has a tenant, but the application does not declare tenants. Call AddTenantFromClaim, "
            + "AddTenantFromHeader or AddTenantFromService."),
        id);
}
