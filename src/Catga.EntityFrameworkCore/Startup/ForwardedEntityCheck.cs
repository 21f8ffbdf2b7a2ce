using Catga.Cluster;
using Catga.Dispatch;
using Catga.EntityFrameworkCore.Contexts;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Startup;

/// <summary>Reports messages that contain entities, when they are stored or sent to an owner.</summary>
internal sealed class ForwardedEntityCheck(
    RouteCatalog catalog,
    MessageEntities entities,
    IOptions<MessageSerializerOptions> messageOptions,
    RuntimeWarnings? runtimeWarnings = null) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (runtimeWarnings?.IsEnabled(WarningCode.MessageContainsEntity) != true)
            return default;

        foreach (Route route in catalog.Routes.Where(route => !route.IsInternal && !IsForLeader(route)))
        {
            if (entities.FindType(route.MessageType) is { } entity)
                WarnWhenSerialized(route.MessageType, entity);
        }

        return default;
    }

    // The send of such a request refuses the harmful case.
    private bool IsForLeader(Route route) =>
        route is HandlerRoute request && catalog.HasBehavior(request, typeof(ForwardToLeaderBehavior<,>))
        && !catalog.HasBehavior(request, typeof(ForwardToOwnerBehavior<,>));

    private void WarnWhenSerialized(Type message, Type entity)
    {
        string problem = $"{TypeNames.Of(message)} contains the entity {entity.Name}, and is stored or sent as JSON. "
            + "Its handler gets an untracked copy, so a change is lost or the entity is inserted again. Pass the "
            + "entity's ID or its values, and load or create it in the handler.";
        messageOptions.Value.Observers.AddForType(
            message, () => runtimeWarnings?.Warn(WarningCode.MessageContainsEntity, problem));
    }
}
