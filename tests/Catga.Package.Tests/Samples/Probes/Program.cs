using Catga;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Jobs;
using Catga.Messaging;
using Catga.Store;
using Probes;

// The arguments are the addresses of the two nodes. PublishAot sets the switch for "dotnet run" too.
if (args is [_, _, "--no-json-reflection"])
    AppContext.SetSwitch("System.Text.Json.JsonSerializer.IsReflectionEnabledByDefault", isEnabled: false);

string[] members = args[..2];
WarningCodes warnings = new();
WebApplication[] nodes = [.. members.Select(CreateNode)];
await Task.WhenAll(nodes.Select(node => node.StartAsync()));
foreach (WebApplication node in nodes)
    await node.Services.GetRequiredService<IClusterCoordinator>().WaitForLeaderAsync();

ProbeRunner runner = new(nodes[0].Services, nodes[1].Services);
await ValidationProbes.RunAsync(runner);
await ResultProbes.RunAsync(runner);
await ValueProbes.RunAsync(runner);
await WorkProbes.RunAsync(runner);
await OutcomeProbes.RunAsync(runner);
foreach (string code in warnings.Codes)
    Console.WriteLine($"warning {code}");

foreach (WebApplication node in nodes.Reverse())
    await node.StopAsync();

WebApplication CreateNode(string address, int number)
{
    WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
    builder.Logging.ClearProviders().AddProvider(warnings);
    builder.Services.AddCatga().JoinCluster(address, members).WithCluster(cluster =>
    {
        cluster.Secret = "the secret of two nodes";
        cluster.PersistentStatePath = $"data-{Environment.ProcessId}";
        cluster.Standby = number > 0;
        cluster.ElectionTimeout = TimeSpan.FromSeconds(3);
        cluster.Forwarding.Timeout = TimeSpan.FromSeconds(60);
    });
    builder.Services.AddReplicatedStore().AddOutboxProcessor().AddJobs();
    builder.Services.Configure<MessageSerializerOptions>(
        options => options.Json.TypeInfoResolverChain.Insert(0, ProbeJson.Default));
    return builder.Build();
}
