using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The after-commit actions that wait for a transaction of the caller.</summary>
/// <remarks>
/// An interceptor is not told the name of a savepoint. So the actions that follow a savepoint get a marker row, which
/// shows whether they were rolled back.
/// </remarks>
internal sealed class WaitingActions
{
    private readonly List<(Guid? Marker, List<Func<Task>> Actions)> _groups = [];

    /// <summary>An upper bound on the number of savepoints to which the application can roll back.</summary>
    internal int Savepoints { get; set; }

    internal bool HasRolledBack { get; set; }

    internal List<Func<Task>> Actions => [.. _groups.SelectMany(group => group.Actions)];

    internal async Task AddAsync(DbContext context, List<Func<Task>> actions, ReplyStatements replies)
    {
        ReplyRow? marker = Savepoints > 0 ? replies.CreateMarker(nameof(IAfterCommit)) : null;
        if (marker is not null)
            await ReplyStatements.InsertMarkerAsync(context, marker, CancellationToken.None).ConfigureAwait(false);
        _groups.Add((marker?.Id, actions));
    }

    /// <summary>Removes the actions that a rollback has undone. Call it just before the commit.</summary>
    internal async Task DiscardUndoneAsync(DbContext context, CancellationToken cancellationToken)
    {
        if (!HasRolledBack)
            return;

        HashSet<Guid> undone = await ReplyStatements
            .FindUndoneMarkersAsync(context, _groups.Select(group => group.Marker).OfType<Guid>(), cancellationToken)
            .ConfigureAwait(false);
        _groups.RemoveAll(group => group.Marker is { } marker && undone.Contains(marker));
    }
}
