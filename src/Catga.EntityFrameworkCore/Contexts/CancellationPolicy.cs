using Catga.Dispatch;
using Catga.Execution;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Decides whether a handler that succeeds after its cancellation may have done part of its work.</summary>
/// <remarks>The outcomes of this scan are released, so do not extend it.</remarks>
internal sealed class CancellationPolicy(RouteCatalog catalog, HandlerReach reach)
{
    internal bool MayBeIncomplete(Type message, CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested
        && reach.HandlersOf(message).Any(handler => TokenUse.MayRead(handler, message) && MayStopEarly(handler));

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
