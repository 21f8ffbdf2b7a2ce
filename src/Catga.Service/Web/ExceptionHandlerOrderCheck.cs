using Catga.AspNetCore;
using Catga.Dispatch;
using Catga.Startup;
using Microsoft.AspNetCore.Diagnostics;

namespace Catga.Service.Web;

/// <summary>Reports the application's exception handlers that run after Catga's handler.</summary>
internal sealed class ExceptionHandlerOrderCheck(RouteCatalog catalog, OneCallServiceRegistration setup) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        static bool IsOfCatga(Type handler) => handler.Assembly == typeof(CatgaHttpOptions).Assembly;

        Type[] handlers =
        [
            .. catalog.Services.Where(each => each.ServiceType == typeof(IExceptionHandler) && !each.IsKeyedService)
                .Select(each => each.ImplementationType).OfType<Type>(),
        ];

        // An application that has registered the handler of Catga itself has chosen the order.
        if (handlers.Count(IsOfCatga) == 1 && handlers[(Array.FindIndex(handlers, IsOfCatga) + 1)..] is [_, ..] later)
        {
            report.Add(
                WarningCode.ExceptionHandlerOrder,
                "Catga handles each CatgaException and each unreadable request before these exception handlers: "
                + $"{StartupReport.List(later.Select(TypeNames.Of))}. To keep their responses, register them before "
                + $"{setup.Call}. To keep this order, call AddCatgaExceptionHandler() before them.");
        }

        return default;
    }
}
