using Catga.Raft.Hosting;
using CounterNode.Counting;
using CounterNode.Http;
using CounterNode.Load;
using Microsoft.Extensions.Options;
using Support;

// A node of a cluster with replicated counters. Start it three times, with another LocalEndpoint each time:
//   dotnet run --project examples/CounterNode -- --Raft:LocalEndpoint=http://127.0.0.1:5001
//       --Raft:Members:0=http://127.0.0.1:5001 --Raft:Members:1=http://127.0.0.1:5002 --Raft:Members:2=…
if (UnknownOption.Explain(args) is { } mistake)
{
    await Console.Error.WriteLineAsync(mistake);
    return 2;
}

WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
IConfigurationSection settings = builder.Configuration.GetSection("Raft");

builder.WebHost.UseUrls(settings.GetValue<string>(nameof(RaftHostOptions.LocalEndpoint)) ?? "http://127.0.0.1:5001");
builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
builder.Services.AddSingleton<CounterMap>();
builder.Services.AddSingleton<IReplicatedState>(services => services.GetRequiredService<CounterMap>());
builder.Services.AddSingleton<SyncCounter>();
builder.Services.AddRaft(settings.Bind);

WebApplication app = builder.Build();
app.Services.GetRequiredService<SyncCounter>(); // Creates the listener before the node starts.
app.MapCounters();
app.MapCluster();
app.MapLoad();
try
{
    await app.RunAsync();
    return 0;
}
catch (OptionsValidationException wrong)
{
    await Console.Error.WriteLineAsync(wrong.Message);
    return 1;
}
