using Catga.Cluster.Engines;
using Catga.Cluster.Membership;
using Catga.Raft.Hosting.Runtime;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using IDotNextFailureDetector = DotNext.Diagnostics.IFailureDetector;

namespace Catga.Cluster.DotNext;

/// <summary>Provides the services of a cluster that Catga has set up. It adapts the logger and the detector.</summary>
internal sealed class DotNextServiceProvider(IServiceProvider services) : IServiceProvider
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    /// <summary>Changes the registration that <c>ConfigureLocalNode</c> has added.</summary>
    public static void AddTo(IServiceCollection services)
    {
        ServiceDescriptor cluster = services.Last(static service =>
            service.ServiceType.IsClass && service.ServiceType.IsAssignableTo(typeof(IRaftHttpCluster)));
        if (cluster.ImplementationFactory is { } create)
        {
            services[services.IndexOf(cluster)] = ServiceDescriptor.Singleton(
                cluster.ServiceType, provider => create(new DotNextServiceProvider(provider)));
        }
    }

    public object? GetService(Type serviceType) => services.GetService(serviceType) switch
    {
        ILoggerFactory when serviceType == typeof(ILoggerFactory) => new WarningThrottlingLoggerFactory(services),
        Func<TimeSpan, IRaftClusterMember, IDotNextFailureDetector> create => Adapt(create),
        var service => service,
    };

    private Func<TimeSpan, IRaftClusterMember, IDotNextFailureDetector> Adapt(
        Func<TimeSpan, IRaftClusterMember, IDotNextFailureDetector> create) =>
        (estimate, member) => new RemovingDetector(create(estimate, member), () => RemoveAsync(member));

    private async Task RemoveAsync(IRaftClusterMember member)
    {
        string name = services.GetRequiredService<IDotNextTransport>().NameOf(member.EndPoint);
        await services.GetRequiredService<MemberChangeRunner>().StartAsync(MemberChange.Remove, name)
            .ConfigureAwait(false);

        // If the removal has failed, the detector tries again after this time.
        await Task.Delay(RetryDelay, BootClock.Best).ConfigureAwait(false);
    }

    /// <summary>Lets Catga remove a failed member, and tells DotNext that the member is healthy.</summary>
    /// <remarks>
    /// If DotNext 6.12 removes the member itself, it keeps its membership lock. That node then rejects all further
    /// changes until it restarts, so the member cannot return.
    /// </remarks>
    private sealed class RemovingDetector(IDotNextFailureDetector detector, Func<Task> remove) : IDotNextFailureDetector
    {
        private Task _removal = Task.CompletedTask;

        public bool IsMonitoring => detector.IsMonitoring;

        public bool IsHealthy
        {
            get
            {
                if (_removal.IsCompleted && !detector.IsHealthy)
                    _removal = remove();
                return true;
            }
        }

        public void ReportHeartbeat() => detector.ReportHeartbeat();

        public void Reset() => detector.Reset();
    }
}
