using Catga.Cluster;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Makes the database reject the commits of a keyed task whose key another node has claimed.</summary>
/// <remarks>
/// Each key has a row in the fence table. A commit holds a shared lock on it, so the next holder waits for that commit,
/// and all later ones see its token.
/// </remarks>
internal sealed class KeyedTaskCommitFence(
    CommandScope commands, ApplicationDatabase database, PrimaryDatabaseCheck primary)
    : IKeyFences
{
    // A node that freezes between the check and the commit keeps the next holder waiting for this long.
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromSeconds(5);

    private volatile Action<KeyFence>? _observer;

    public void ObserveRefusals(Action<KeyFence> observer) => _observer = observer;

    // Without a transaction, so that a frozen node keeps no lock.
    public async Task<CatgaError?> RaiseAsync(KeyFence fence, CancellationToken cancellationToken) =>
        await database.RunAsync(
            (context, token) => FenceTable.EnterDigestAsync(context, RowOf(fence), new(fence.Token), token),
            cancellationToken).ConfigureAwait(false) is not { } newer ? null
            : newer.Value == KeyFence.PausedToken ? KeyFence.PausedError
            : new CatgaError(
                CatgaErrorCodes.Fenced,
                $"The database has the fencing token {newer} for the key, but this cluster issued {fence.Token}. If "
                + "another cluster or engine used the database before, stop it, and delete the 'task/…' rows from "
                + "CatgaFences.");

    public Task RemoveAsync(KeyFence fence, CancellationToken cancellationToken)
    {
        string row = RowOf(fence);
        long own = fence.Token;
        return database.RunAsync(
            (context, token) => context.Set<FenceRow>()
                .Where(each => each.Resource == row && each.Token == own).ExecuteDeleteAsync(token),
            cancellationToken);
    }

    public Task<bool[]> TryRaiseAllAsync(IReadOnlyList<KeyFence> fences, CancellationToken cancellationToken) =>
        database.RunAsync(
            (context, token) => new FenceBatch(context).RaiseAsync(RowsOf(fences), token), cancellationToken);

    public Task<bool[]> TryRemoveAllAsync(IReadOnlyList<KeyFence> fences, CancellationToken cancellationToken) =>
        database.RunAsync(
            (context, token) => new FenceBatch(context).RemoveAsync(RowsOf(fences), token), cancellationToken);

    /// <summary>Checks the key of the running task, if there is one, as the last statement before a commit.</summary>
    /// <returns>Null if the transaction can be committed.</returns>
    public ValueTask<CatgaError?> PassAsync(DbContext context, IdleTransactionTimeout timeout) =>
        FindFence(context) is { } fence ? new(PassAsync(fence, context, timeout)) : default;

    /// <summary>Checks the same before a statement without a transaction, which can take no lock.</summary>
    public async ValueTask<CatgaError?> PassWithoutTransactionAsync(DbContext? context)
    {
        for (KeyFence? fence = FindFence(context); fence is not null; fence = fence.Sender)
        {
            if (!await IsNewestAsync(fence).ConfigureAwait(false))
                return Refuse(fence);
        }

        return null;
    }

    /// <summary>Whether the commits of a context must pass the fence of a key.</summary>
    public bool GuardsContext(DbContext? context) => FindFence(context) is not null;

    // Databases differ in how they compare and limit texts, so the row has a digest of the key.
    private static string RowOf(KeyFence fence) => FenceName.OwnedKey + fence.CreateId();

    private static FenceRow[] RowsOf(IReadOnlyList<KeyFence> fences) =>
        [.. fences.Select(fence => new FenceRow { Resource = RowOf(fence), Token = fence.Token })];

    private KeyFence? FindFence(DbContext? context) =>
        commands.Context.Fence is { } fence && database.IsUsedByApplication(context) ? fence : null;

    private async Task<CatgaError?> PassAsync(KeyFence fence, DbContext context, IdleTransactionTimeout timeout) =>
        await PassOneAsync(fence, context, timeout).ConfigureAwait(false)
        ?? (fence.Sender is { } sender ? await PassAsync(sender, context, timeout).ConfigureAwait(false) : null);

    private async Task<CatgaError?> PassOneAsync(KeyFence fence, DbContext context, IdleTransactionTimeout timeout)
    {
        bool isCurrent;
        if (!primary.IsEnabled)
        {
            isCurrent = await FenceTable.TryCheckAsync(context, HoldsAsync, CancellationToken.None)
                .ConfigureAwait(false) || await IsNewestAsync(fence).ConfigureAwait(false);
        }
        else
        {
            bool isTenant = await primary.IsOtherDatabaseAtCommitAsync(context).ConfigureAwait(false);
            isCurrent = await (isTenant ? IsNewestAsync(fence) : HoldsAsync()).ConfigureAwait(false);
        }

        return isCurrent ? null : Refuse(fence);

        async Task<bool> HoldsAsync()
        {
            string idleLimit = await timeout.PrepareAsync(MaxIdleTime, CancellationToken.None).ConfigureAwait(false);
            return await FenceTable
                .HoldsAsync(context, RowOf(fence), new(fence.Token), idleLimit, CancellationToken.None)
                .ConfigureAwait(false);
        }
    }

    // A tenant's database does not have the row, so a process pause right after this check goes undetected.
    private async Task<bool> IsNewestAsync(KeyFence fence) =>
        await FenceTable.FindInMainDatabaseAsync(database, RowOf(fence)).ConfigureAwait(false) == fence.Token;

    private CatgaError Refuse(KeyFence fence)
    {
        _observer?.Invoke(fence);
        return fence.Refuse();
    }
}
