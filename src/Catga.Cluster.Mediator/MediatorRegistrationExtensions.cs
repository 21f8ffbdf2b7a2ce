using System.Text.Json;
using Catga.Cluster.DependencyInjection;
using Catga.Execution;
using Catga.Messaging;
using Catga.Startup;

namespace Catga.Cluster.Mediator;

/// <summary>Registers the cluster for applications that use the Mediator package.</summary>
public static class MediatorRegistrationExtensions
{
    /// <summary>
    /// Registers the cluster and enables <see cref="LeaderOnlyAttribute"/> and <see cref="ForwardToLeaderAttribute"/>
    /// for messages of the Mediator package. Call this method on every node, in addition to <c>AddMediator</c>.
    /// </summary>
    /// <remarks>
    /// This method calls <c>AddCatgaCluster</c>. Apply the attributes to messages, not to their handlers. If the
    /// cluster rejects a message, <c>Send</c> throws a <see cref="CatgaException"/> with one of the
    /// <see cref="ClusterErrorCodes"/>. Like a command of Catga, a forwarded message keeps its
    /// <see cref="IIdentified.MessageId"/> and the values of each <see cref="IContextHook"/>.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Overrides the cluster settings after they are read from configuration.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddMediatorCluster(
        this IServiceCollection services, Action<RaftClusterConfiguration>? configure = null)
    {
        services.AddCatgaCluster(configure);
        if (services.Any(service => service.ServiceType == typeof(ForwardedMessages)))
            return services;

        // The first behavior wraps the others, which then run on the leader only.
        if (LeaderBehaviorCheck.CanCreateBehaviors(services))
        {
            services.Insert(0, ServiceDescriptor.Transient(
                typeof(global::Mediator.IPipelineBehavior<,>), typeof(LeaderBehavior<,>)));
        }

        services.AddSingleton<IStartupCheck>(new LeaderBehaviorCheck(services));
        services.AddSingleton<MediatorContextCollector>();
        services.AddSingleton(provider => new ForwardedMessages(
            services, provider.GetRequiredService<IOptions<MessageSerializerOptions>>().Value));
        services.AddSingleton<IWrappedTargets>(static provider => provider.GetRequiredService<ForwardedMessages>());
        services.AddSingleton<IStartupCheck, ForwardedMessageCheck>();
        services.AddRequestHandler<MediatorCommand, JsonElement, MediatorCommandHandler>()
            .AddLeaderOnlyBehavior<MediatorCommand, JsonElement>();
        return services.Configure<MessageSerializerOptions>(
            static options => options.Json.TypeInfoResolverChain.Insert(0, MediatorJson.Default));
    }
}
