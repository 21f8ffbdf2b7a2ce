namespace Catga.Dispatch;

/// <summary>Assigns the numbers of <see cref="Slot{TChain}"/> in ascending order.</summary>
internal static class ChainTypeIndexAllocator
{
    private static int _takenCount;

    internal static int Take() => Interlocked.Increment(ref _takenCount);
}
