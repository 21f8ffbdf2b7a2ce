using System.Net;
using Catga.Cluster.Control;
using Catga.Cluster.Engines;
using Catga.Cluster.Locks;
using Catga.Cluster.Membership;
using Catga.Cluster.Operations;
using Catga.Cluster.SingletonTasks;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Registers the services that list and change members, and the operator commands.</summary>
internal static class MembershipRegistration
{
    public static void AddMembership(this IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(MemberChangeRunner)))
            return;

        services.AddSingleton<MemberChangeRunner>();
        services.TryAddSingleton(static _ => new DnsResolver());
        services.TryAddSingleton<IClusterMembership, ClusterMembership>();
        services.AddRequestHandler<ChangeMember, ChangeMemberReply, ChangeMemberHandler>()
            .AddForwardToLeaderBehavior<ChangeMember, ChangeMemberReply>();
        services.AddRequestHandler<ListMembers, IReadOnlyList<ClusterMember>, ListMembersHandler>();
        services.Configure<MessageSerializerOptions>(
            static options => options.Json.TypeInfoResolverChain.Insert(0, MembershipJson.Default));
        services.AddHostedService(CreateTask);
    }

    public static void AddOperations(this IServiceCollection services)
    {
        services.TryAddSingleton<IClusterOperations, ClusterOperations>();
        services.TryAddSingleton<NodeReports>();
        services.AddRequestHandler<GetNodeStatus, NodeStatus, GetNodeStatusHandler>()
            .AddRequestHandler<ListLocks, IReadOnlyList<HeldLock>, LockService>()
            .AddRequestHandler<ReplayDeadLetter, Unit, ReplayDeadLetterHandler>()
            .AddRequestHandler<DiscardDeadLetter, Unit, DeadLettersHandler>()
            .AddRequestHandler<ReplayDeadLetters, Unit, DeadLettersHandler>()
            .AddRequestHandler<ChangeWaitingMessage, Unit, ChangeWaitingMessageHandler>()
            .AddRequestHandler<CompareSingletonTasks, string[], UnrunTasks>()
            .AddRequestHandler<OfferToLead, bool, LeadershipOffers>()
            .AddRequestHandler<GetReport, string, GetReportHandler>();
        services.Configure<MessageSerializerOptions>(
            static options => options.Json.TypeInfoResolverChain.Insert(0, OperationsJson.Default));
        services.Configure<MessageSerializerOptions>(
            static options => options.Json.TypeInfoResolverChain.Insert(0, EndedTasksJson.Default));
    }

    public static void AddControl(this IServiceCollection services)
    {
        services.TryAddSingleton<IClusterControl, ClusterControl>();
        services.AddRequestHandler<ChangeNode, Unit, NodeDrain>()
            .AddRequestHandler<ReportDrain, Unit, NodeDrain>()
            .AddRequestHandler<ConfirmService, Unit, NodeDrain>()
            .AddRequestHandler<ClaimKey, Unit, KeyMoveAndPauseHandler>()
            .AddRequestHandler<PauseKey, Unit, KeyMoveAndPauseHandler>();
        services.Configure<MessageSerializerOptions>(
            static options => options.Json.TypeInfoResolverChain.Insert(0, ControlJson.Default));
    }

    private static MembershipTask CreateTask(IServiceProvider provider)
    {
        RaftClusterConfiguration settings = provider.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value;
        MembershipOptions options = settings.Membership;
        IMemberSource? source = provider.GetService<IMemberSource>() ?? CreateSource(settings, provider);
        return new MembershipTask(
            provider.GetRequiredService<IClusterCoordinator>(),
            provider.GetRequiredService<IClusterEngine>(),
            provider.GetRequiredService<MemberChangeRunner>(),
            options,
            source,
            source is DnsMembers ? [.. settings.Members.Select(member => Endpoints.Format(new Uri(member)))] : [],
            provider.GetService<IFailureDetector>()
                ?? (options.DemoteAfter is { } limit ? new TimeoutFailureDetector(limit) : null),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<MembershipTask>>());
    }

    private static IMemberSource? CreateSource(RaftClusterConfiguration settings, IServiceProvider provider)
    {
        if (settings.Membership.ReloadMembers)
            return new ConfiguredMembers(provider.GetRequiredService<IConfiguration>());
        return settings.Membership.DnsService is { } service
            ? new DnsMembers(
                provider.GetRequiredService<DnsResolver>(),
                service,
                new Uri(settings.LocalNodeEndpoint).Scheme)
            : null;
    }
}
