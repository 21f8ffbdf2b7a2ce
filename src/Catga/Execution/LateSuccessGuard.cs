using Catga.Redelivery;
using Catga.Startup;

namespace Catga.Execution;

/// <summary>Decides whether a success counts if a message handler returns it after cancellation.</summary>
/// <remarks>The work may be incomplete. However, an older handler may use its timeout as a time budget.</remarks>
internal sealed class LateSuccessGuard(CoreDefaults defaults, RuntimeWarnings runtimeWarnings)
{
    /// <summary>Throws if the success counts as a cancellation.</summary>
    internal void Check(CommandTarget target, RedeliveryPolicy policy, CancellationToken cancellationToken)
    {
        if (!cancellationToken.IsCancellationRequested || !CancellationTokenUsage.MayRead(target))
            return;
        if (!policy.Accepts(new(target.IsTransactional), defaults.RefusesLateSuccesses))
            throw new OperationCanceledException(cancellationToken);

        runtimeWarnings.Warn(
            WarningCode.ReturnedAfterCancellation,
            $"{target.HandlerType.Name} has returned after its cancellation, so Catga may treat the {target.Type.Name} "
            + "as handled. If the handler can stop early, call ThrowIfCancellationRequested, or set Catga:Defaults to "
            + "2.");
    }
}
