using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Catga.Tenancy;

namespace Catga.Jobs.Operating;

/// <summary>Translates the IDs that one tenant has chosen into stored IDs, for the calls of one caller.</summary>
internal sealed class TenantRunLocator(JobScheduler all, Tenant tenant, CurrentRun current)
{
    private const int MaxAttempts = 3;

    /// <summary>Makes a call with the stored ID of a run. Its error has the chosen ID.</summary>
    /// <remarks>If the tenant has no such run, the call gets an ID that no run has.</remarks>
    internal async ValueTask<CatgaResult<T>> UseAsync<T>(
        Guid id,
        bool isBatch,
        Func<Guid, CancellationToken, ValueTask<CatgaResult<T>>> call,
        CancellationToken cancellationToken)
    {
        CatgaResult<IReadOnlyList<RunPlace>> places =
            await LocateAsync([id], isBatch, cancellationToken).ConfigureAwait(false);
        if (!places.IsSuccess)
            return places.Error;

        Guid stored = places.Value is [{ Exists: true } place] ? place.Id : Guid.NewGuid();
        CatgaResult<T> result = await call(stored, cancellationToken).ConfigureAwait(false);
        return result.IsSuccess ? result : Reword(result.Error, $"{stored}", $"{id}");
    }

    /// <summary>Adds runs. The call gets their stored IDs, and the chosen ID of each one that differs.</summary>
    /// <returns>The error; null after a success.</returns>
    internal async ValueTask<CatgaError?> AddAsync<T>(
        Guid[] ids,
        Func<Guid[], Dictionary<Guid, Guid>, ValueTask<CatgaResult<T>>> add,
        CancellationToken cancellationToken)
    {
        Guid[] tried = [];
        CatgaError? error = null;

        // Another tenant can take an ID between the lookup and the call.
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            CatgaResult<IReadOnlyList<RunPlace>> places =
                await LocateAsync(ids, isBatch: false, cancellationToken).ConfigureAwait(false);
            if (!places.IsSuccess)
                return places.Error;

            Guid[] stored = [.. places.Value.Select(place => place.Id)];
            if (error is not null && stored.SequenceEqual(tried))
                break;

            Dictionary<Guid, Guid> chosenIds = stored.Zip(ids).Where(pair => pair.First != pair.Second).Distinct()
                .ToDictionary();
            (tried, error) = (stored, (await add(stored, chosenIds).ConfigureAwait(false)).Error);
            if (error is not null)
                error = chosenIds.Aggregate(error, (each, pair) => Reword(each, $"{pair.Key}", $"{pair.Value}"));
            if (error?.Code != CatgaErrorCodes.Conflict)
                break;
        }

        return error;
    }

    /// <summary>Makes a call with the run IDs of a timer.</summary>
    /// <remarks>A timer that was set before tenants were declared keeps its IDs until it has ended.</remarks>
    internal async ValueTask<CatgaResult<T>> UseTimerAsync<T>(
        string owner, string name, Func<Guid[], ValueTask<CatgaResult<T>>> call, CancellationToken cancellationToken)
    {
        Guid[] shared = RunIds.OfTimer(owner, name);
        if (current.Run is { } run && DetachedTimerRuns.IsCopy(run, shared) && TenantRuns.MayBelongTo(run, tenant))
            return await call(shared).ConfigureAwait(false);

        CatgaResult<IReadOnlyList<RunPlace>> places =
            await all.LocateAsync(new(tenant, shared), cancellationToken).ConfigureAwait(false);
        return !places.IsSuccess ? places.Error
            : places.Value.Any(place => place is { IsOpen: true, IsOwnerUnknown: true }) ? TenantRuns.OwnerIsUnknown
            : await call(places.Value.Any(place => place.IsOpen) ? shared : RunIds.OfTimer(owner, name, tenant))
                .ConfigureAwait(false);
    }

    internal static CatgaError Reword(CatgaError error, string stored, string chosen) =>
        error.Message.Contains(stored, StringComparison.Ordinal)
            ? error with { Message = error.Message.Replace(stored, chosen, StringComparison.Ordinal) }
            : error;

    private async ValueTask<CatgaResult<IReadOnlyList<RunPlace>>> LocateAsync(
        Guid[] ids, bool isBatch, CancellationToken cancellationToken)
    {
        CatgaResult<IReadOnlyList<RunPlace>> places =
            await all.LocateAsync(new(tenant, ids, isBatch), cancellationToken).ConfigureAwait(false);
        return places.IsSuccess && places.Value.Any(place => place.IsOwnerUnknown) ? TenantRuns.OwnerIsUnknown : places;
    }
}
