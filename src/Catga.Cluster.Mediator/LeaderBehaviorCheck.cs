using System.Runtime.CompilerServices;
using Catga.Startup;

namespace Catga.Cluster.Mediator;

/// <summary>Stops a native program in which Mediator would fail, or would ignore the cluster attributes.</summary>
internal sealed class LeaderBehaviorCheck(IServiceCollection services) : IStartupCheck
{
    /// <summary>Whether the container can create the open generic behavior for all known messages.</summary>
    public static bool CanCreateBehaviors(IServiceCollection services) => RuntimeFeature.IsDynamicCodeSupported
        || !ForwardedMessages.FindHandlers(services).SelectMany(handler => handler.GenericTypeArguments)
            .Any(type => type.IsValueType);

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (!CanCreateBehaviors(services) && (HasOpenBehavior() || !HasListedBehaviors()))
        {
            report.Refuse(
                "With PublishAot, the container cannot create LeaderBehavior<,> for a message or response that is a "
                + "value type, such as Unit. Let Mediator generate it: before AddMediatorCluster(), call "
                + "AddMediator(options => options.PipelineBehaviors = [typeof(LeaderBehavior<,>)]), and list your own "
                + "behaviors after it.");
        }

        return default;
    }

    private bool HasOpenBehavior() =>
        services.Any(service => !service.IsKeyedService && service.ImplementationType == typeof(LeaderBehavior<,>));

    private bool HasListedBehaviors() => !ForwardedMessages.FindHandlers(services)
        .Select(handler => handler.GenericTypeArguments[0])
        .Where(message => ForwardedMessages.AttributeOf(message) is not null)
        .Except(
            from service in services
            let behavior = service.IsKeyedService ? null : service.ImplementationType
            where behavior is { IsConstructedGenericType: true }
                && behavior.GetGenericTypeDefinition() == typeof(LeaderBehavior<,>)
            select behavior.GenericTypeArguments[0])
        .Any();
}
