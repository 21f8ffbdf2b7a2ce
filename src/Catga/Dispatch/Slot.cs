namespace Catga.Dispatch;

/// <summary>Gives each kind of chain a number that is the same in the whole process.</summary>
/// <remarks>
/// Containers share only this number. Chains and handlers always belong to one container or scope. The JIT compiles the
/// field to a constant, so finding a chain needs no hashing of types.
/// </remarks>
internal static class Slot<TChain>
    where TChain : Chain
{
    internal static readonly int Number = ChainTypeIndexAllocator.Take();
}
