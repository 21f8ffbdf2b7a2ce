using System.ComponentModel;

namespace Catga.Outbox;

/// <summary>Collects the messages of each handler separately.</summary>
/// <remarks><see cref="UsesOutboxAttribute"/> uses this service. Application code does not need it.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IOutboxSessions
{
    /// <summary>Collects the messages that the calling method enqueues from now on.</summary>
    internal IOutboxSession Start(Type request, IIdentified? message);
}

/// <summary>The messages that one run of a handler has enqueued.</summary>
internal interface IOutboxSession
{
    /// <summary>Rejects further messages.</summary>
    void Close();

    /// <summary>Stores the messages, and returns the error if that fails.</summary>
    ValueTask<CatgaError?> StoreAsync(IOutboxStore store, CancellationToken cancellationToken);
}
