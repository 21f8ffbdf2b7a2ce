using System.Net;
using Catga;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Locks;
using Catga.Raft.Hosting;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using OrderSystem.Orders;
using OrderSystem.TestKit.Probing;

[assembly: HostingStartup(typeof(ProbeStartup))]

namespace OrderSystem.TestKit.Probing;

/// <summary>
/// Adds probes to a node that runs in its own process. The host loads this class when the environment names this
/// assembly, so the order system itself contains no test code.
/// </summary>
internal sealed class ProbeStartup : IHostingStartup
{
    public const string FolderSetting = "Probe:Folder";

    /// <summary>If "true", the node acquires the lock repeatedly.</summary>
    public const string LockSetting = "Probe:Lock";

    /// <summary>
    /// If "true", the node has endpoints for counters and for filling the store: see <see cref="CounterEndpoint"/>.
    /// </summary>
    public const string CounterSetting = "Probe:Counters";

    /// <summary>Set to "true", the node has a singleton task that ignores its cancellation.</summary>
    public const string StubbornSetting = "Probe:Stubborn";

    /// <summary>The section with Raft log sizes that a real shop never needs to set.</summary>
    public const string RaftSection = "Probe:Raft";

    /// <summary>The port of a DNS server on this machine, which the node asks for the members.</summary>
    public const string DnsSetting = "Probe:Dns";

    private static readonly TimeSpan ShortestTimeToLive = TimeSpan.FromSeconds(1);

    public void Configure(IWebHostBuilder builder) => builder.ConfigureServices((context, services) =>
    {
        if (context.Configuration[FolderSetting] is not { } folder)
            return;

        services.AddSingleton(new ProbeFolder(folder));
        services.AddSingletonTask<RunRecordingSingletonTask>();
        services.Configure<RaftHostOptions>(options => context.Configuration.GetSection(RaftSection).Bind(options));
        if (context.Configuration[LockSetting] == "true")
        {
            services.Configure<LockOptions>(options => options.TimeToLive = ShortestTimeToLive);
            services.AddHostedService<LockAcquiringService>();
        }

        if (context.Configuration[StubbornSetting] == "true")
            services.AddSingletonTask<CancellationIgnoringTask>();
        if (context.Configuration[CounterSetting] == "true")
            services.AddCounters();
        if (context.Configuration.GetValue<int?>(DnsSetting) is { } port)
            services.AddSingleton(_ => new DnsResolver(new() { Servers = { new(IPAddress.Loopback, port) } }));
        services.AddNotes();
        services.AddVisits();
        services.AddSingleton<IStartupFilter, OrderRequestCountEndpoint>();

        // With the default order, ExecutionProbe runs inside forwarding and the transaction, so it sees only what this
        // node executes. BeforeResponseProbe sees what this node commits.
        services.AddPipelineBehavior<PlaceOrder, Order, ExecutionProbe>(lifetime: ServiceLifetime.Singleton);
        services.AddPipelineBehavior<PlaceOrder, Order, BeforeResponseProbe>(
            BehaviorOrder.Transaction - 1, ServiceLifetime.Singleton);
    });
}
