using Catga.Background;

namespace Catga.Inbox;

/// <summary>Locks each message key, so that duplicates wait while this process handles the message.</summary>
internal sealed class InboxKeyLocks
{
    private readonly KeyedAsyncLock<InboxKey> _locks = new();

    /// <summary>Acquires the lock for a message, and waits while another caller holds it.</summary>
    /// <returns>
    /// Null if the caller holds the lock, and must release it. An error if a message with the same key and different
    /// content is being handled.
    /// </returns>
    internal async ValueTask<CatgaError?> TakeAsync(InboxKey key, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        KeyedAsyncLock<InboxKey>.Ticket ticket = _locks.Enqueue(key);
        bool isHeld = false;
        try
        {
            if (key.CheckDigest(_locks.FindHolder(key)!.Key.Digest.Span) is { } reused)
                return reused;

            await ticket.Acquired.WaitAsync(cancellationToken).ConfigureAwait(false);
            isHeld = true;
            return null;
        }
        finally
        {
            if (!isHeld)
                ticket.Dispose();
        }
    }

    /// <summary>Releases the lock, so that the next caller can handle the message.</summary>
    internal void End(InboxKey key) => _locks.FindHolder(key)?.Dispose();

    /// <summary>Throws an exception if the lock is not held.</summary>
    internal void Require(InboxKey key)
    {
        if (_locks.FindHolder(key) is null)
            throw new InvalidOperationException($"{key} is not being handled. Call BeginAsync first.");
    }
}
