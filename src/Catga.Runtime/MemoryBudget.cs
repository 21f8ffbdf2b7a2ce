namespace Catga;

/// <summary>The limits of Catga's buffers in bytes. They follow the memory that the process can use.</summary>
internal static class MemoryBudget
{
    /// <summary>The shared pool keeps one array of each size for each thread, so larger ones must leave it.</summary>
    internal const long OfPooledArray = 4 * Mebibyte;

    private const long Mebibyte = 1024 * 1024;

    private static readonly long Total = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>What one reader fetches ahead of its handlers. It always fetches at least one message.</summary>
    internal static long OfReader { get; } = long.Clamp(Total / 32, 4 * Mebibyte, 256 * Mebibyte);

    /// <summary>The commands that this node has forwarded, and that have no response yet.</summary>
    internal static long OfForwarding { get; } = Total / 8;

    /// <summary>What one call stores atomically. The database driver needs the other half for its copy.</summary>
    internal static long OfCall { get; } = Total / 2;
}
