namespace Catga.Raft.Hosting;

/// <summary>A log that can commit an entry without passing it to the <see cref="IReplicatedState"/>.</summary>
internal interface IAppendsNoOps
{
    /// <summary>Works like <see cref="IReplicatedLog.ProposeAsync"/>, but the entry has no command.</summary>
    ValueTask<ProposalOutcome> ProposeNoOpAsync(CancellationToken cancellationToken);
}
