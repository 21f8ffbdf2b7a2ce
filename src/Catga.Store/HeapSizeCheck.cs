using Catga.Startup;

namespace Catga.Store;

/// <summary>Warns if the heap is too small for a full store.</summary>
internal sealed class HeapSizeCheck(IOptions<StoreOptions> options) : IStartupCheck
{
    private const double Mebibyte = 1024 * 1024;

    // .NET limits the heap to this share of a container's memory.
    private const double HeapShare = 0.75;

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        double heap = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / Mebibyte;
        double store = options.Value.MaxStoreBytes / Mebibyte;

        // The operations guide recommends 1 GiB plus twice the size of the store.
        double memory = 1024 + (2 * store);
        if (heap < memory * HeapShare)
        {
            report.Add(
                WarningCode.HeapTooSmall,
                $"The heap limit is {heap:0} MiB, but Catga:Store:MaxStoreBytes is {store:0} MiB, which needs a heap "
                + $"of {memory * HeapShare:0} MiB. When the store fills up, this node can run out of memory or fail "
                + $"to restart. Give it {memory:0} MiB of memory, or lower MaxStoreBytes.");
        }

        return default;
    }
}
