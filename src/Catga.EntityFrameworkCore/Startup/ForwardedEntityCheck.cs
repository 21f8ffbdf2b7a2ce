using Catga.Cluster;
using Catga.Dispatch;
using Catga.EntityFrameworkCore.Tables;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Startup;

/// <summary>Reports <c>[ForwardToLeader]</c> requests that contain entities.</summary>
/// <remarks>Only the leader passes the sender's tracked instance to the handler. A follower sends a copy.</remarks>
internal sealed class ForwardedEntityCheck(RouteCatalog catalog, ApplicationDatabase database) : IStartupCheck
{
    // A generic type can contain itself with ever longer type arguments.
    private const int MaxTypes = 1000;

    public async ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        Type[] requests =
        [
            .. from route in catalog.Routes.OfType<HandlerRoute>()
               where !route.IsInternal && catalog.Has(route, typeof(ForwardToLeaderBehavior<,>))
                   && !catalog.Has(route, typeof(ForwardToOwnerBehavior<,>))
               select route.MessageType,
        ];
        if (requests.Length == 0)
            return;

        AsyncServiceScope scope = database.Open(out DbContext context);
        await using (scope.ConfigureAwait(false))
        {
            string names = StartupReport.List(
                from request in requests
                let entity = FindEntity(request, context.Model)
                where entity is not null
                select $"{TypeNames.Of(request)} ({entity.Name})");
            if (names.Length > 0)
            {
                report.Warn(
                    WarningCode.LeaderCommandContainsEntity,
                    $"These [ForwardToLeader] requests contain entities: {names}. If a follower forwards one, the "
                    + "handler gets an untracked copy, so a change is lost or the entity is inserted again. Pass the "
                    + "entity's ID or its values, and load or create it in the handler.");
            }
        }
    }

    private static Type? FindEntity(Type request, IModel model)
    {
        HashSet<Type> seen = [request];
        Queue<Type> open = new(seen);
        while (seen.Count < MaxTypes && open.TryDequeue(out Type? type))
        {
            // Owned and keyless types have no identity, so a copy is as good as the original.
            if (model.FindEntityType(type) is { } entity && !entity.IsOwned() && entity.FindPrimaryKey() is not null)
                return type;

            foreach (Type part in PartsOf(type).Where(seen.Add))
                open.Enqueue(part);
        }

        return null;
    }

    private static IEnumerable<Type> PartsOf(Type type) =>
        type.IsArray ? [type.GetElementType()!]
        : type.Namespace?.Split('.')[0] == nameof(System) ? type.GenericTypeArguments
        : UnserializedMemberDetector.PropertiesOf(type).Select(property => property.PropertyType);
}
