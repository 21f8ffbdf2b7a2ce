namespace Catga.Inbox;

/// <summary>Completes a message key with the values that a store compares in addition to the message ID.</summary>
public interface IInboxKeys
{
    /// <summary>Adds the caller and the digest to a key.</summary>
    /// <typeparam name="TRequest">The type of the message.</typeparam>
    /// <param name="key">The key with the name and the ID of the message.</param>
    /// <param name="request">The message.</param>
    /// <returns>The same key with <see cref="InboxKey.Caller"/> and <see cref="InboxKey.Digest"/>.</returns>
    InboxKey Complete<TRequest>(InboxKey key, TRequest request);
}

/// <summary>A store that separates callers without a registered <see cref="IInboxKeys"/>.</summary>
internal interface IIdentifiesCallers
{
    /// <summary>Adds the caller, the context headers and the user, but not the content.</summary>
    InboxKey Complete(InboxKey key);
}

/// <summary>Recognizes the digests that earlier versions of a message had.</summary>
internal interface IEarlierDigests
{
    /// <summary>Returns the digest that begins with the given bytes; null if no version has it.</summary>
    byte[]? FindEarlierDigest(ReadOnlySpan<byte> start, Type type, ReadOnlySpan<byte> json);
}

/// <summary>Lets the inbox ask a store's key provider about the origin of the current request.</summary>
internal interface IDeliveryOriginProvider
{
    /// <summary>Whether a message of the outbox or of a bus has caused the request.</summary>
    bool IsDelivery { get; }
}

/// <summary>Lets the inbox read a reply without locking its message.</summary>
internal interface IReplyLookup
{
    /// <summary>Returns the recorded reply, or <c>First</c> if there is none. It acquires no lock.</summary>
    ValueTask<InboxTurn<TResponse>> FindAsync<TResponse>(InboxKey key, CancellationToken cancellationToken);
}
