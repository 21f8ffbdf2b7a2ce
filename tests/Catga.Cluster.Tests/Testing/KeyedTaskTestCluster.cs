using Catga.Cluster.DependencyInjection;
using Catga.Store;
using Catga.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Testing;

/// <summary>Starts and observes clusters that run <see cref="Reader"/>.</summary>
internal static class KeyedTaskTestCluster
{
    public static async Task<TestCluster> StartAsync(
        this RecordingKeySource feeds, int keys, bool hasStore = true, Action<IServiceCollection>? configure = null)
    {
        feeds.Keys = [.. Enumerable.Range(1, keys).Select(number => $"feed-{number}")];
        TestCluster cluster = await TestCluster.StartAsync(
            services =>
            {
                services.AddSingletonTasks<Reader, RecordingKeySource>().AddCatga().AddSingleton(feeds).AddHealthChecks();
                if (hasStore)
                    services.AddReplicatedStore();
                configure?.Invoke(services);
            },
            cancellationToken: TestContext.Current.CancellationToken);
        await cluster.SpreadKeysAsync<Reader>();
        return cluster;
    }

    public static IClusterControl Control(this TestNode node) => node.Services.GetRequiredService<IClusterControl>();

    /// <summary>Waits until the keys have settled, and counts the running tasks of each node.</summary>
    public static async Task<int[]> CountAsync(this RecordingKeySource feeds, TestCluster cluster)
    {
        await cluster.SpreadKeysAsync<Reader>();
        return [.. cluster.Nodes.Select(node => feeds.Running.Count(run => run.Node == node.Name))];
    }

    /// <summary>Advances the clock in steps, and lets the nodes place their keys after each step.</summary>
    public static async Task PassAsync(this TestCluster cluster, int steps, int secondsEach)
    {
        for (int step = 0; step < steps; step++)
        {
            cluster.Clock.Advance(TimeSpan.FromSeconds(secondsEach));
            await cluster.SpreadKeysAsync<Reader>();
        }
    }
}
