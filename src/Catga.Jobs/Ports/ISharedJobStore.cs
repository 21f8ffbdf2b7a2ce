using Catga.Background;

namespace Catga.Jobs;

/// <summary>A store that several processes can use without a cluster. It decides which of them runs the jobs.</summary>
internal interface ISharedJobStore
{
    /// <summary>Takes the lease. If another process has it, the method returns null after a while.</summary>
    ValueTask<IExclusiveWorkPermit?> TakeLeaseAsync(CancellationToken cancellationToken);
}
