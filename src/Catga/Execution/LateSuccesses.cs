using Catga.Redelivery;
using Catga.Starting;

namespace Catga.Execution;

/// <summary>Judges the handler of a message that returns a success after its cancellation.</summary>
/// <remarks>It may have done half of its work. But an older handler can use its time limit as a budget.</remarks>
internal sealed class LateSuccesses(CoreDefaults defaults, Pitfalls pitfalls)
{
    /// <summary>Throws if the success counts as a cancellation.</summary>
    internal void Check(CommandTarget target, RedeliveryPolicy policy, CancellationToken cancellationToken)
    {
        if (!cancellationToken.IsCancellationRequested || !TokenUse.MayRead(target))
            return;
        if (!policy.Accepts(new(target.IsTransactional), defaults.RefusesLateSuccesses))
            throw new OperationCanceledException(cancellationToken);

        pitfalls.Warn(
            WarningCode.ReturnedAfterCancellation,
            $"{target.HandlerType.Name} has returned after its cancellation, so Catga may treat the {target.Type.Name} "
            + "as handled. If the handler can stop early, call ThrowIfCancellationRequested, or set Catga:Defaults to "
            + "2.");
    }
}
