// The application keeps a setting of its own in the section Cluster.
// Release: 19c72f5
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;

WebApplicationBuilder builder = CreateBuilder("Cluster:Lock=orders");
builder.Services.AddCatgaCluster();
WebApplication app = await StartAsync(builder.Build());

await UntilAsync("a leader", () => app.Services.GetRequiredService<IClusterCoordinator>().IsLeader);
