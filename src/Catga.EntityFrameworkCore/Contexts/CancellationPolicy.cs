using Catga.Dispatch;
using Catga.Execution;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Decides whether a handler that succeeds after its cancellation may have done part of its work.</summary>
/// <remarks>The outcomes of this scan are released, so do not extend it. Attributes override it.</remarks>
internal sealed class CancellationPolicy(RouteCatalog catalog, HandlerReach reach, ContextRules rules)
{
    internal bool MayBeIncomplete(Type message, CancellationToken cancellationToken)
    {
        Type[] readers = cancellationToken.IsCancellationRequested
            ? [.. reach.HandlersOf(message).Where(handler => TokenUse.MayRead(handler, message))]
            : [];
        if (Array.Exists(readers, MayStopEarly))
            return true;

        if (readers.Length > 0)
            ContextLog.AssumesFinished(rules.Warnings, message.Name);
        return false;
    }

    internal bool MayBeIncomplete(string recordedName, CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested && catalog.Routes.Any(route =>
            MessageNames.RecordedOf(route.MessageType) == recordedName
            && MayBeIncomplete(route.MessageType, cancellationToken));

    // Code that only passes its token on ends with an exception, or has finished.
    private bool MayStopEarly(Type handler) =>
        reach.CallsOf(handler).Contains(CalledMethods.CatchesAll)
        || reach.Graph.Reach(handler).Append(handler).SelectMany(reach.CallsOf)
            .Any(name => name is "get_IsCancellationRequested" or CalledMethods.CatchesCancellation);
}
