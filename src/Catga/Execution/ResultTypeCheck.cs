using Catga.Dispatch;
using Catga.ResultTypes;
using Catga.Starting;

namespace Catga.Execution;

/// <summary>Names the commands for which it matters whether their response is a failure.</summary>
/// <remarks>An analyzer cannot, because the project of a handler does not know whether it gets a transaction.</remarks>
internal sealed class ResultTypeCheck(RouteCatalog catalog) : IStartCheck
{
    public ValueTask CheckAsync(StartReport report, CancellationToken cancellationToken)
    {
        ILookup<bool, string> commands = (
            from route in catalog.Routes.OfType<HandlerRoute>()
            where route is { IsCommand: true, IsInternal: false }
            let response = route.HandlerService.GenericTypeArguments[1]
            let kind = ResultType.Of(response)
            where (kind is null ? LooksLikeOne(response) : !kind.IsDeclared) && Saves(route)
            let isKnown = kind is { IsCertain: true }
            where ResultType.FindChoice(route.MessageType) is not { } choice || (choice && !isKnown)
            select (isKnown, route.MessageType.Name)).ToLookup(each => each.isKnown, each => each.Name);
        if (commands[false].Any())
        {
            report.Warn("Catga does not know how the responses of these commands fail, so it saves the changes and "
                + $"events of their failures: {StartReport.List(commands[false])}. Let the type of the response, or "
                + "each failing case of a OneOf, implement IResultType, or return a CatgaError. If all responses are "
                + "to be saved, put [RecognizeResultType(false)] on the commands.");
        }

        if (commands[true].Any())
        {
            report.Warn("These commands return the result type of another library, whose failures save no changes and "
                + $"no events: {StartReport.List(commands[true])}. Confirm that with [assembly: RecognizeResultType] "
                + "in their project. Put [RecognizeResultType(false)] on those whose failures must be saved.");
        }

        return default;
    }

    private static bool LooksLikeOne(Type response)
    {
        try
        {
            return ResultType.LooksLikeOne(response);
        }
        catch (Exception failure) when (failure is FileNotFoundException or TypeLoadException)
        {
            // A program works without the assemblies of a handler that it never uses.
            return false;
        }
    }

    // The outbox uses this folder, which therefore knows only the name of its behavior.
    private bool Saves(HandlerRoute route) => Array.Exists(
        catalog.BehaviorsOf(route), static part => part.Type.Name is "TransactionalBehavior`2" or "OutboxBehavior`2");
}
