using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Catga.Dispatch;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Delivery;

/// <summary>Determines whether one event handler can leave state in memory for the next one.</summary>
/// <remarks>
/// A retry that skips the first handler would lose that state, so coupling is assumed when in doubt. An Entity
/// Framework context counts only if it has its own values, because <see cref="SharedScope"/> sees its changes.
/// </remarks>
internal sealed class HandlerCouplingDetector(IServiceCollection services)
{
    private readonly ServiceGraph _graph = new(services, static service =>
        service.ServiceType == typeof(ReceivedMessage)
        || service is
        {
            IsKeyedService: false, ImplementationFactory.Target: IChangeTrackedServiceFactory { HasOtherState: false }
        });

    internal bool AreCoupled(Type eventType, IReadOnlyList<NotificationSubscription> handlers)
    {
        // Such a subscription represents any number of handlers, which only the container knows.
        if (handlers.Any(each => each.Handler is null))
            return true;
        if (handlers.Count < 2)
            return false;

        HashSet<Type>[] reached =
            [.. handlers.Select(each => _graph.Reach(each.Handler!.Type)).Where(set => set.Count > 0)];
        Type[] all = [.. reached.SelectMany(set => set), .. handlers.Select(each => each.Handler!.Type)];
        return IsMutable(eventType) || (reached.Length > 1 && all.Contains(ServiceGraph.Any))
            || all.Distinct().Count() < all.Length;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "No handler uses a member that is trimmed.")]
    private static bool IsMutable(Type message) =>
        Array.Exists(message.GetFields(), field => field is { IsStatic: false, IsInitOnly: false })
        || Array.Exists(message.GetProperties(), property => IsMutableCollection(property.PropertyType)
            || property.SetMethod?.ReturnParameter.GetRequiredCustomModifiers()
                .All(each => each.Name != nameof(IsExternalInit)) == true);

    private static bool IsMutableCollection(Type type) =>
        type.Name is "List`1" or "IList`1" or "ICollection`1" or "HashSet`1" or "Dictionary`2" or "IDictionary`2";
}
