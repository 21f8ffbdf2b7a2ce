using Catga.Cluster.Tests.Clusters;
using Catga.Store;

namespace Catga.Cluster.Tests.Store;

public sealed class HeapSizeCheckTests
{
    private const long Mebibyte = 1024 * 1024;

    [Theory]
    [InlineData(1, true)]
    [InlineData(-1, false)]
    public async Task Startup_warns_if_the_heap_is_smaller_than_the_guide_recommends(int surplus, bool warns)
    {
        double heap = (double)GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / Mebibyte;
        long store = (long)Math.Round(((heap / 0.75) - 1024) / 2) + surplus;

        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(1, builder =>
        {
            builder.Services.AddReplicatedStore();
            builder.Configuration["Catga:Store:MaxStoreBytes"] = $"{store * Mebibyte}";
        });

        string warning = $"CATGA7700: The heap limit is {heap:0} MiB, but Catga:Store:MaxStoreBytes is {store} MiB";
        Assert.Equal(warns, cluster.Log.Lines.Any(line => line.Contains(warning)));
    }
}
