using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Forwarding.Sending;
using Catga.Dispatch;
using Catga.Testing.Engines;
using Catga.Testing.Messages;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Testing.Clusters;

/// <summary>Creates the application of each node.</summary>
internal sealed class ApplicationFactory(
    TestCluster cluster, LostReplyTrigger lostReply, NodeActivity activity, Action<IServiceCollection> configure)
{
    private readonly MessageHistory _messages = new();
    private readonly TestKeyLocks _keyLocks = new();

    public WebApplication Create(FakeNode node, IReadOnlyList<FakeNode> all)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        configure(builder.Services);
        builder.Services
            .AddFakeNode(node)
            .JoinCluster(Endpoints.Format(node.Endpoint), all.Select(each => Endpoints.Format(each.Endpoint)))
            .Replace(ServiceDescriptor.Singleton<TimeProvider>(cluster.Clock))
            .Replace(ServiceDescriptor.Singleton(_keyLocks.ClientFor(node)))
            .AddSingleton(_messages)
            .AddRecordingMessageBus()
            .AddSingleton(lostReply)
            .AddSingleton(cluster)
            .AddSingleton(new HostedNode(node))
            .AddPipelineBehavior(typeof(LostReplyBehavior<,>), BuiltInBehaviors.TestLostReply)
            .AddSingleton(activity)
            .AddPipelineBehavior(typeof(NodeActivityBehavior<,>), BuiltInBehaviors.TestActivity)
            .Replace(ServiceDescriptor.Singleton<ICommandTransport, NodeActivityTransport>())
            .AddHttpClient(ForwardingOptions.HttpClientName)
            .ConfigurePrimaryHttpMessageHandler(() => new InMemoryNodeHttpHandler(cluster, node));
        builder.Services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter, AbortOnKillFilter>());
        return builder.Build();
    }
}

/// <summary>The node to which a container belongs.</summary>
internal sealed record HostedNode(FakeNode Node)
{
    /// <summary>The HTTP requests that the node is handling.</summary>
    public InFlightWorkTracker Requests { get; } = new(CancellationToken.None);
}

/// <summary>Aborts a node's requests when it is killed, so that callers do not wait for the responses.</summary>
internal sealed class AbortOnKillFilter(HostedNode here) : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.Use(following => async context =>
        {
            using IDisposable request = here.Requests.Enter();
            using CancellationTokenRegistration death = here.Node.Death.Register(context.Abort);
            await following(context).ConfigureAwait(false);
        });
        next(application);
    };
}
