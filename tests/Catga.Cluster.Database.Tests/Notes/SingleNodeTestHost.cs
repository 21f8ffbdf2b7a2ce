using System.Collections.Concurrent;
using Catga.Cluster.DependencyInjection;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Database.Tests.Notes;

/// <summary>One node in this process. It has no rival, so it leads in the end, however long a statement takes.</summary>
internal sealed class SingleNodeTestHost : IAsyncDisposable
{
    /// <summary>Builds the node.</summary>
    /// <param name="choose">Registers the engine.</param>
    /// <param name="settings">Further settings, such as <c>Cluster:Lease=00:00:03</c>.</param>
    public SingleNodeTestHost(Action<IServiceCollection> choose, params string[] settings)
    {
        WebApplicationBuilder builder =
            WebApplication.CreateSlimBuilder([$"urls=http://127.0.0.1:{FreePorts.Choose(1)[0]}", .. settings]);
        builder.Logging.ClearProviders().AddFilter("Microsoft", LogLevel.Warning).AddProvider(new RecordingLogger(Log));
        builder.Services.AddCatgaCluster();
        choose(builder.Services);
        Application = builder.Build();
    }

    public WebApplication Application { get; }

    public ConcurrentQueue<string> Log { get; } = [];

    public IClusterCoordinator Cluster => Application.Services.GetRequiredService<IClusterCoordinator>();

    public Task StartAsync() => Application.StartAsync(TestContext.Current.CancellationToken);

    /// <summary>Waits until the store of the leases confirms that this node leads.</summary>
    public Task LeadsAsync() =>
        Poll.UntilAsync("the node leads", async () => await Cluster.ConfirmLeadershipAsync() is not null);

    /// <summary>Waits for a line of the log that contains a text.</summary>
    public Task<string> LogsAsync(string text) => Poll.UntilAsync(
        $"the log says '{text}'",
        () => Task.FromResult(Log.FirstOrDefault(line => line.Contains(text, StringComparison.Ordinal))));

    public ValueTask DisposeAsync() => Application.DisposeAsync();
}
