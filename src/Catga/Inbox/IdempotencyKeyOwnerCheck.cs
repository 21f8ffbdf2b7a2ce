using Catga.Dispatch;
using Catga.Startup;

namespace Catga.Inbox;

/// <summary>Warns an application with authentication that older replicas cannot find per-user replies.</summary>
internal sealed class IdempotencyKeyOwnerCheck(RouteCatalog catalog, CoreDefaults defaults) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (!defaults.AreChosen && report.HasPart(ProcessPartKind.Store)
            && catalog.Services.Any(service => service.ServiceType.Name is "IAuthenticationService")
            && catalog.Services.All(service => service.ServiceType != typeof(IInboxCaller))
            && catalog.Routes.Any(route => !route.IsInternal && route.MessageType.IsAssignableTo(typeof(IIdentified))))
        {
            report.Warn(
                WarningCode.KeyBelongsToUser,
                "Each Idempotency-Key is now scoped to its user. Replicas that run Preview 3 or earlier cannot find "
                + "these responses and would handle a duplicate again, so stop them first. To keep sharing keys "
                + "between users, register an IInboxCaller whose name is null. Any value of Catga:Defaults turns off "
                + "this warning.");
        }

        return default;
    }
}
