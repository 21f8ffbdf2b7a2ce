// The setting also works without a cluster.
// Uses: Logins
using HttpClient client = ClientOf(await StartAsync<Office>(CreateBuilder("Cluster:MapHealth=false").WithDatabase().Build()));
foreach (string path in new[] { "/health", "/health/live", "/health/ready" })
    Assert.Equal(404, (int)(await client.GetAsync(path)).StatusCode);

record Ping : ICommand<Guid>;

class PingHandler : Tickets<Ping>;
