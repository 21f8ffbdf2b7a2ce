using Catga.Dispatch;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;

namespace Catga.Service.Defaults;

/// <summary>Finds commands that may expect the replicated store to save their <see cref="DbContext"/>.</summary>
internal sealed class UnsavedDbContextCheck(RouteCatalog catalog) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        string[] handlers =
        [
            .. from route in catalog.Routes.OfType<HandlerRoute>()
               let handler = catalog.HandlersOf(route).First()
               where route.IsCommand && handler.Needs.Any(service => service.IsAssignableTo(typeof(DbContext)))
               select TypeNames.Of(handler.Type),
        ];
        if (handlers.Length > 0)
        {
            report.Add(
                WarningCode.ContextWithReplicatedStore,
                "The replicated store does not save or roll back the DbContext changes of these handlers: "
                + $"{StartupReport.List(handlers)}. If they change the context, call WithDatabase<TContext>() "
                + "instead.");
        }

        return default;
    }
}
