using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Rejects the writes of a former leader just before their transaction commits.</summary>
internal interface ITransactionFence
{
    /// <summary>Whether the database has the leader's token. If not, the other members must not be used.</summary>
    bool KnowsLeader { get; }

    /// <summary>Checks whether a Catga transaction may commit. The commit must be the next statement.</summary>
    /// <param name="context">The context of the transaction.</param>
    /// <param name="term">The term in which the work began.</param>
    /// <param name="timeout">Ends the transaction if this process freezes before the commit.</param>
    /// <returns>False when another term has begun, so that the transaction must be undone.</returns>
    ValueTask<bool> IsOpenAsync(DbContext context, long term, IdleTransactionTimeout timeout);

    /// <summary>
    /// Finds out whether another node has led since a term. The transaction can be any that the application began, such
    /// as a read-only one, or one in a database without the tables of Catga.
    /// </summary>
    /// <inheritdoc cref="IsOpenAsync" path="/param"/>
    ValueTask<LeadershipChange> FindLeadershipChangeAsync(DbContext context, long term, IdleTransactionTimeout timeout);
}

/// <summary>What happened to the leadership after a term of this node.</summary>
internal enum LeadershipChange
{
    /// <summary>No other node has led since then.</summary>
    None,

    /// <summary>This node has given up its leadership, so its work may only be slow to end.</summary>
    HandOver,

    /// <summary>Another node has taken the leadership, because this one was paused or disconnected.</summary>
    Takeover,

    /// <summary>The term is over, and the database does not know the leader.</summary>
    Unknown,
}
