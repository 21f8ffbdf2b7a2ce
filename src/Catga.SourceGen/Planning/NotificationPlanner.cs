using Catga.SourceGen.Models;

namespace Catga.SourceGen.Planning;

/// <summary>Decides which handlers of this assembly run for each notification, and in which order.</summary>
/// <remarks>
/// At run time, the library's RouteBinder does the same for all assemblies. If it finds the same handlers in the same
/// order, the generated chain is used. Otherwise, a loop calls the handlers.
/// </remarks>
internal static class NotificationPlanner
{
    internal static IEnumerable<NotificationPlan> Plan(IReadOnlyList<NotificationHandlerModel> handlers) =>
        handlers
            .GroupBy(handler => handler.Notification)
            .OrderBy(same => same.Key.TypeName, StringComparer.Ordinal)
            .Select(same => new NotificationPlan(
                same.Key,
                InOrder(same).ToEquatableArray(),
                InOrder(ApplicableHandlers(same.First(), handlers)).ToEquatableArray()));

    /// <summary>Extends the outbox messages with those that are handled only through a base type, so that all have a
    /// registered name.</summary>
    internal static EquatableArray<string> WithInheritedHandlers(
        IEnumerable<string> enqueued,
        IEnumerable<DeclaredNotificationModel?> declared,
        IEnumerable<NotificationPlan> handled)
    {
        HashSet<string> withHandler = [.. handled.Select(plan => plan.Notification.TypeName)];
        return declared.OfType<DeclaredNotificationModel>()
            .Where(each => !withHandler.Contains(each.TypeName) && each.Bases.Any(withHandler.Contains))
            .Select(each => each.TypeName)
            .Concat(enqueued)
            .Distinct(StringComparer.Ordinal)
            .OrderBy(name => name, StringComparer.Ordinal)
            .ToEquatableArray();
    }

    // A class that handles a notification and its base type runs only once, as a handler of the most specific type.
    private static IEnumerable<NotificationHandlerModel> ApplicableHandlers(
        NotificationHandlerModel sample, IEnumerable<NotificationHandlerModel> handlers) =>
        handlers
            .Where(handler => handler.Notification == sample.Notification
                || sample.NotificationBases.Contains(handler.Notification.TypeName))
            .GroupBy(handler => handler.Handler.TypeName)
            .Select(same => same.First(candidate => same.All(
                other => other == candidate || !other.NotificationBases.Contains(candidate.Notification.TypeName))));

    private static IEnumerable<NotificationHandlerModel> InOrder(IEnumerable<NotificationHandlerModel> handlers) =>
        handlers.OrderBy(handler => handler.Order).ThenBy(handler => handler.SortName, StringComparer.Ordinal);
}
