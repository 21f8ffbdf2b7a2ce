using Catga.SourceGen.Models;

namespace Catga.SourceGen.Planning;

/// <summary>Decides which behaviors run for a handler, and in which order.</summary>
internal static class ChainPlanner
{
    /// <summary>Sorts the behaviors by order, then by source (assembly, attribute, handler), then as written.</summary>
    internal static ChainPlan Plan(HandlerModel handler) => new(
        handler,
        MostSpecific(handler.Behaviors)
            .OrderBy(behavior => behavior.Order)
            .ThenBy(behavior => behavior.Source)
            .ToEquatableArray());

    /// <summary>
    /// Finds all handlers of a request except the first one. An analyzer reports them, and the generator skips them.
    /// </summary>
    internal static EquatableArray<string> DuplicateHandlers(IEnumerable<HandlerModel> handlers) =>
        handlers
            .GroupBy(handler => handler.Message.TypeName)
            .SelectMany(same => same.Select(KeyOf).OrderBy(key => key, StringComparer.Ordinal).Skip(1))
            .ToEquatableArray();

    internal static string KeyOf(HandlerModel handler) => $"{handler.Message.TypeName} {handler.Handler.TypeName}";

    // A behavior that is declared more than once runs once, with the order of its most specific declaration.
    private static IEnumerable<BehaviorModel> MostSpecific(IEnumerable<BehaviorModel> behaviors) =>
        behaviors
            .GroupBy(behavior => behavior.Part.TypeName)
            .Select(same => same.OrderByDescending(behavior => behavior.Source).First());
}
