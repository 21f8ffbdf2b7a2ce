using Catga.Dispatch;
using Catga.Starting;

namespace Catga.Inbox;

/// <summary>Tells a program with logins that older replicas do not find the replies that belong to a user.</summary>
internal sealed class KeyOwnerCheck(RouteCatalog catalog, CoreDefaults defaults) : IStartCheck
{
    public ValueTask CheckAsync(StartReport report, CancellationToken cancellationToken)
    {
        if (!defaults.AreChosen && report.Has(PartKind.Store)
            && catalog.Services.Any(service => service.ServiceType.Name is "IAuthenticationService")
            && catalog.Services.All(service => service.ServiceType != typeof(IInboxCaller))
            && catalog.Routes.Any(route => !route.IsInternal && route.MessageType.IsAssignableTo(typeof(IIdentified))))
        {
            report.Warn("An Idempotency-Key now belongs to its user. Replicas of the release 7d556ea or older do not "
                + "find such a reply, and would run a repeat again, so stop them first. An IInboxCaller whose name is "
                + "null keeps the keys shared. Any value of Catga:Defaults turns this warning off.");
        }

        return default;
    }
}
