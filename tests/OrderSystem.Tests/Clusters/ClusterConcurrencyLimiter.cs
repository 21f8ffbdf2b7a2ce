namespace OrderSystem.Tests.Clusters;

/// <summary>
/// Limits how many clusters run at the same time. Their nodes mostly wait for elections, so two clusters fit on a small
/// machine. More would slow each other down.
/// </summary>
internal sealed class ClusterConcurrencyLimiter : IDisposable
{
    private static readonly SemaphoreSlim Free = new(2);

    private ClusterConcurrencyLimiter()
    {
    }

    /// <summary>Waits until another cluster may start.</summary>
    public static async Task<ClusterConcurrencyLimiter> TakeAsync()
    {
        await Free.WaitAsync(TestContext.Current.CancellationToken);
        return new ClusterConcurrencyLimiter();
    }

    public void Dispose() => Free.Release();
}
