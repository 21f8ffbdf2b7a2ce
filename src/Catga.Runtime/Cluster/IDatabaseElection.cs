namespace Catga.Cluster;

/// <summary>An engine that stores each term as the leader's epoch, in the transaction that takes the lease.</summary>
internal interface IDatabaseElection
{
    TermHistory TermHistory { get; }

    /// <summary>How long this node can be idle in a transaction that locks the leader's row.</summary>
    TimeSpan MaxIdleTime { get; }

    /// <summary>Records that the database has rejected a commit in a term.</summary>
    void OnCommitRejected(long term);
}
