// The application keeps a setting of its own in the section Cluster.
// Release: aa03a88
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;

WebApplicationBuilder builder = CreateBuilder("Cluster:NodeIp=127.0.0.1");
builder.Services.AddCatgaCluster();
WebApplication app = await StartAsync(builder.Build());

await UntilAsync("a leader", () => app.Services.GetRequiredService<IClusterCoordinator>().IsLeader);
