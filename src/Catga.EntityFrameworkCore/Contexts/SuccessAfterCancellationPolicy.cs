using Catga.Dispatch;
using Catga.Execution;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Decides whether a handler that succeeds after cancellation may have left its work incomplete.</summary>
/// <remarks>Released behavior depends on this scan, so do not extend it. Attributes override it.</remarks>
internal sealed class SuccessAfterCancellationPolicy(
    RouteCatalog catalog, HandlerDatabaseAccessInspector inspector, LostChangesPolicy policy)
{
    internal bool MayHaveNoticed(Type message, CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested && ReadersOf(message).Any();

    internal bool MayBeIncomplete(Type message, CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested && ReadersOf(message).Any(MayStopEarly);

    /// <summary>Makes the check for a reply that the inbox stores, and warns if it has to assume completion.</summary>
    internal bool MayBeIncomplete(string recordedName, CancellationToken cancellationToken)
    {
        if (!cancellationToken.IsCancellationRequested)
            return false;

        Type[] messages =
        [
            .. catalog.Routes.Select(route => route.MessageType)
                .Where(message => MessageNames.RecordedName(message) == recordedName && ReadersOf(message).Any()),
        ];
        if (Array.Exists(messages, message => MayBeIncomplete(message, cancellationToken)))
            return true;

        Array.ForEach(messages, message => ContextLog.AssumesFinished(policy.Warnings, message.Name));
        return false;
    }

    private IEnumerable<Type> ReadersOf(Type message) =>
        inspector.HandlersOf(message).Where(handler => CancellationTokenUsage.MayRead(handler, message));

    // Code that only passes its token on either throws or finishes its work.
    private bool MayStopEarly(Type handler) =>
        inspector.CallsOf(handler).Contains(CalledMethodFinder.CatchesAll)
        || inspector.Graph.Reach(handler).Append(handler).SelectMany(inspector.CallsOf)
            .Any(name => name is "get_IsCancellationRequested" or CalledMethodFinder.CatchesCancellation);
}
