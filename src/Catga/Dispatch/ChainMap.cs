using System.Runtime.InteropServices;

namespace Catga.Dispatch;

/// <summary>
/// The chains that one mediator has used so far. The slot number of a chain determines its index in the array.
/// </summary>
/// <remarks>
/// <para>
/// The length of the array is a power of two, and no two chains share an index. A lookup is therefore one read and one
/// comparison. The array grows with the number of message types that a container or a scope has sent, not with the
/// number that exist. Most mediators of a scope send a single message, so they keep only the chains that follow their
/// first one, and the first array has a single element.
/// </para>
/// <para>
/// The map is a cache and needs no lock. If two threads add chains at the same time, one chain can get lost. It is
/// created again the next time it is needed.
/// </para>
/// </remarks>
internal static class ChainMap
{
    private const int LengthForSeveral = 4;

    internal static readonly Chain[] Empty = [Chain.None];

    /// <summary>An empty map that does not cache the first chain.</summary>
    internal static readonly Chain[] Unused = [Chain.None];

    internal static Chain[] Add(Chain[] chains, Chain added) =>
        ReferenceEquals(chains, Unused) ? Empty : AddOrGrow(chains, added);

    private static Chain[] AddOrGrow(Chain[] chains, Chain added)
    {
        if (ReferenceEquals(chains, Empty))
        {
            // Unlike an assignment to the element, this needs no check of the array's type.
            var first = new Chain[1];
            MemoryMarshal.GetArrayDataReference(first) = added;
            return first;
        }

        if (TryPlace(chains, added))
            return chains;

        int length = Math.Max(LengthForSeveral, chains.Length * 2);
        Chain[] grown = new Chain[length];
        while (!TryFill(grown, chains, added))
        {
            length *= 2;
            grown = new Chain[length];
        }

        return grown;
    }

    private static bool TryFill(Chain[] grown, Chain[] chains, Chain added)
    {
        Array.Fill(grown, Chain.None);
        foreach (Chain chain in chains)
        {
            if (chain.Slot >= 0 && !TryPlace(grown, chain))
                return false;
        }

        return TryPlace(grown, added);
    }

    private static bool TryPlace(Chain[] chains, Chain chain)
    {
        ref Chain place = ref chains[chain.Slot & (chains.Length - 1)];
        if (place.Slot >= 0 && place.Slot != chain.Slot)
            return false;

        place = chain;
        return true;
    }
}
