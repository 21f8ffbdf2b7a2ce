using System.Net;
using Catga.Owners.Load.Node;
using Catga.Owners.Silo;
using Orleans.Configuration;

WebApplicationBuilder builder = NodeHost.CreateBuilder(args);
ConfigurationManager settings = builder.Configuration;
builder.UseOrleans(silo => silo
    .Configure<ClusterOptions>(options => options.ClusterId = options.ServiceId = settings["ClusterId"]!)
    .ConfigureEndpoints(IPAddress.Loopback, settings.GetValue<int>("SiloPort"), gatewayPort: 0)
    .UseRedisClustering(settings["Redis"]!));
builder.Services.AddSingleton<IOwnerLibrary, OrleansLibrary>();
await NodeHost.RunAsync(builder);
