using Catga.Dispatch;
using Catga.Startup;

namespace Catga.Execution;

/// <summary>Reports handlers whose success after a cancellation can have another outcome in a Release build.</summary>
internal sealed class DebugCancellationCheck(RouteCatalog catalog) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        string handlers = StartupReport.List(
            from route in catalog.Routes.OfType<HandlerRoute>()
            where route is { IsCommand: true, IsInternal: false }
            where Array.Exists(catalog.BehaviorsOf(route), static part => part.Type.Name is "TransactionalBehavior`2")
            from handler in catalog.HandlersOf(route)
            where DependsOnBuild(handler.Type, route.MessageType)
            select TypeNames.Of(handler.Type));
        if (handlers.Length > 0)
        {
            report.Add(
                WarningCode.CancellationDependsOnBuild,
                $"These handlers ignore their cancellation token, but have another one in a variable: {handlers}. If "
                + "one succeeds after it was canceled, a Release build can commit what this Debug build rolls back. "
                + "Choose the outcome with [RollBackOnCancellation] or [CommitOnCancellation].");
        }

        return default;
    }

    private static bool DependsOnBuild(Type handler, Type message)
    {
        try
        {
            return CancellationTokenUsage.DependsOnBuild(handler, message);
        }
        catch (Exception failure) when (failure is FileNotFoundException or TypeLoadException)
        {
            // The application can run without the assemblies of a handler that it never uses.
            return false;
        }
    }
}
