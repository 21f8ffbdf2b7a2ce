using Catga.Cluster;
using Catga.Dispatch;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Execution;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Startup;

/// <summary>Reports messages that contain entities, if their handlers can get a copy.</summary>
internal sealed class ForwardedEntityCheck(
    RouteCatalog catalog,
    ApplicationDatabase database,
    IOptions<MessageSerializerOptions> messageOptions,
    IServiceProvider services,
    RuntimeWarnings? runtimeWarnings = null,
    IWrappedTargets? wrapped = null) : IStartupCheck
{
    private const string Consequence = "handler gets an untracked copy, so a change is lost or the entity is inserted "
        + "again. Pass the entity's ID or its values, and load or create it in the handler.";

    // A generic type can contain itself with ever longer type arguments, so limit the search.
    private const int MaxTypes = 1000;

    public async ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        WarningFilter warnings = new(services);
        (Type Type, WarningCode Code)[] messages =
        [
            .. catalog.Routes.Where(route => !route.IsInternal)
                .Select(route => (Type: route.MessageType, Code: CodeOf(route)))
                .Concat(wrapped?.All.Select(each => (each.Type, Code: WarningCode.MediatorMessageMember)) ?? [])
                .Where(message => warnings.Allows(message.Code)),
        ];
        if (messages.Length == 0)
            return;

        List<(WarningCode Code, string Text)> forLeader = [];
        AsyncServiceScope scope = database.Open(out DbContext context);
        await using (scope.ConfigureAwait(false))
        {
            foreach ((Type type, WarningCode code) in messages)
            {
                if (CalledMethodFinder.Try(() => FindEntity(type, context.Model)) is not { } entity)
                    continue;

                if (code == WarningCode.MessageContainsEntity)
                    WarnWhenSerialized(type, entity);
                else
                    forLeader.Add((code, $"{TypeNames.Of(type)} ({entity.Name})"));
            }
        }

        // The leader passes the sender's instance to the handler, so a single node never serializes these requests.
        foreach (IGrouping<WarningCode, string> found in forLeader.GroupBy(each => each.Code, each => each.Text))
        {
            report.Add(
                found.Key,
                $"These [ForwardToLeader] requests contain entities: {StartupReport.List(found)}. If a follower "
                + $"forwards one, the {Consequence}");
        }
    }

    private WarningCode CodeOf(Route route) =>
        route is HandlerRoute request && catalog.HasBehavior(request, typeof(ForwardToLeaderBehavior<,>))
        && !catalog.HasBehavior(request, typeof(ForwardToOwnerBehavior<,>))
            ? WarningCode.LeaderCommandContainsEntity
            : WarningCode.MessageContainsEntity;

    private void WarnWhenSerialized(Type message, Type entity)
    {
        string problem = $"{TypeNames.Of(message)} contains the entity {entity.Name}, and is stored or sent as JSON. "
            + $"Its {Consequence}";
        messageOptions.Value.Observers.AddForType(
            message, () => runtimeWarnings?.Warn(WarningCode.MessageContainsEntity, problem));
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
