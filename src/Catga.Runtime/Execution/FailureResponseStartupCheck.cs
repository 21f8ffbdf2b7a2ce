using System.Runtime.CompilerServices;
using Catga.Dispatch;
using Catga.ResultTypes;
using Catga.Startup;

namespace Catga.Execution;

/// <summary>Reports the commands whose response may be a failure that Catga does not recognize.</summary>
/// <remarks>An analyzer cannot, because only the host project decides which handlers get transactions.</remarks>
internal sealed class FailureResponseStartupCheck(RouteCatalog catalog) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        List<string> saved = [];
        List<string> refused = [];
        foreach (HandlerRoute route in catalog.Routes.OfType<HandlerRoute>())
        {
            if (route is not { IsCommand: true, IsInternal: false })
                continue;

            Type response = route.HandlerService.GenericTypeArguments[1];
            if (FindUnknown(response) is ([_, ..] unknown, bool isEvident)
                && Saves(route) && ResultType.FindChoice(route.MessageType) != false)
            {
                (isEvident ? refused : saved)
                    .Add($"{TypeNames.Of(route.MessageType)} ({string.Join(", ", unknown.Select(TypeNames.Of))})");
            }
        }

        if (saved.Count > 0)
            report.Add(WarningCode.UnknownResultType, Describe(saved));
        if (refused.Count > 0)
            report.Refuse(WarningFilter.Format(WarningCode.UnknownResultType, Describe(refused)));
        return default;
    }

    /// <summary>Finds the types in a response that may be failures, and whether one of them evidently is.</summary>
    private static (Type[] Unknown, bool IsEvident) FindUnknown(Type response)
    {
        if (ResultType.OfResponse(response) is { } kind)
            return kind.IsDeclared ? ([], false) : (kind.UnknownCases, kind.UnknownCases.Any(ResultType.IsError));
        if (LooksLikeOne(response))
            return ([response], ResultType.DescribesErrors(response));

        // A closed hierarchy is usually plain data, so only the cases that are named like errors count.
        Type[] cases =
            response.IsAbstract ? AttributeReader.Find<IsClosedTypeAttribute>(response)?.DerivedTypes ?? [] : [];
        return ([.. cases.Where(each => ResultType.IsError(each) && !each.IsAssignableTo(typeof(IResultType)))], true);
    }

    // The list is complete, because each command needs its own decision.
    private static string Describe(List<string> commands) =>
        "Catga does not know how the types in parentheses report a failure, so these commands would save their changes "
        + $"and events whenever they return one of them: {string.Join(", ", commands)}. Implement IResultType on each "
        + "type that can be a failure, or return a CatgaError. To save the changes of a command regardless of its "
        + "response, add [RecognizeResultType(false)] to it.";

    private static bool LooksLikeOne(Type response)
    {
        try
        {
            return ResultType.LooksLikeOne(response);
        }
        catch (Exception failure) when (failure is FileNotFoundException or TypeLoadException)
        {
            // The application can run without the assemblies of a handler that it never uses.
            return false;
        }
    }

    // Compares names, because the outbox depends on this namespace and a type reference would create a cycle.
    private bool Saves(HandlerRoute route) => Array.Exists(
        catalog.BehaviorsOf(route),
        static part => part.Is(typeof(TransactionalBehavior<,>)) || part.Is("Catga.Outbox.OutboxBehavior`2"));
}
