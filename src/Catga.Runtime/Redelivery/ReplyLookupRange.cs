namespace Catga.Redelivery;

/// <summary>The part of the replicated store's history that can contain the reply to an earlier attempt.</summary>
/// <param name="Since">The commit index that the sender knew before its first attempt.</param>
internal readonly record struct ReplyLookupRange(long Since)
{
    /// <summary>The sender knows no commit index, so the reply can be anywhere.</summary>
    internal static ReplyLookupRange Whole => new(0);

    /// <summary>A run prevents the repeat itself, so removed replies do not matter.</summary>
    internal static ReplyLookupRange Retained => new(long.MaxValue);

    /// <summary>Whether the reply may have been removed, given the highest log index of a removed reply.</summary>
    internal bool MayBeIncomplete(long lastRemoval) => lastRemoval > Since;
}
