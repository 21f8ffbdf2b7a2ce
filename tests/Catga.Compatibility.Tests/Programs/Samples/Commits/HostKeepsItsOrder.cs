// The host is told to start and stop its services concurrently.
// Uses: Ledger
ConcurrentQueue<string> steps = new();
WebApplication app = await Ledger.StartAsync(NewSqlite(), services => services
    .Configure<HostOptions>(host => host.ServicesStartConcurrently = host.ServicesStopConcurrently = true)
    .AddSingleton<IHostedService>(new Step("migration", steps)).AddSingleton<IHostedService>(new Step("work", steps)));
await app.StopAsync();

Assert.Equal(
    ["migration starts", "migration started", "work starts", "work started", "work stops", "work stopped", "migration stops", "migration stopped"], steps);

class Step(string name, ConcurrentQueue<string> steps) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken) => RunAsync("starts", "started");

    public Task StopAsync(CancellationToken cancellationToken) => RunAsync("stops", "stopped");

    private async Task RunAsync(string begin, string end)
    {
        steps.Enqueue($"{name} {begin}");
        await File.WriteAllTextAsync(Path.Combine(NewFolder(), name), begin);
        steps.Enqueue($"{name} {end}");
    }
}
