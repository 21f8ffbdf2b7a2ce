using System.Security.Cryptography;
using Catga.Cluster;
using Catga.Messaging;
using Microsoft.Extensions.Options;

namespace Catga.Inbox;

/// <summary>
/// An inbox in the memory of one process, for tests, for development, and for repeats that arrive soon after the first
/// message.
/// </summary>
/// <remarks>
/// This store does not keep replies when the process ends, and other processes cannot see them. Recording a reply is
/// not part of any transaction: if the process crashes after a handler has committed its own data, a repeat runs again.
/// Replies are stored as JSON, as in every other store, so that tests show what a repeat gets in production. Only a
/// type that the JSON options do not contain is stored as an object.
/// </remarks>
internal sealed class InMemoryInboxStore(
    IOptions<InMemoryInboxOptions> options,
    IOptions<MessageSerializerOptions> messageOptions,
    TimeProvider clock,
    CommandCallerResolver? caller = null)
    : IInboxStore, IIdentifiesCallers
{
    private static readonly byte[] NoContent = new byte[SHA256.HashSizeInBytes];

    private readonly Lock _lock = new();
    private readonly InboxKeyLocks _locks = new();
    private readonly Dictionary<InboxKey, (object Value, ReadOnlyMemory<byte> Digest)> _replies = [];
    private readonly Queue<(InboxKey Key, long RecordedAt)> _recordedKeys = [];
    private readonly InMemoryInboxOptions _options = options.Value;
    private readonly MessageSerializerOptions _messages = messageOptions.Value;
    private long _bytes;

    public async ValueTask<InboxTurn<TResponse>> BeginAsync<TResponse>(
        InboxKey key, CancellationToken cancellationToken = default)
    {
        // All callers with the same key wait for each other. The digest is compared afterward.
        _ = await _locks.TakeAsync(key with { Digest = default }, cancellationToken).ConfigureAwait(false);
        (object Value, ReadOnlyMemory<byte> Digest) reply;
        lock (_lock)
        {
            RemoveExpiredReplies();
            if (!_replies.TryGetValue(key, out reply))
                return InboxTurn<TResponse>.First;
        }

        _locks.End(key);
        return InboxTurn<TResponse>.Repeat(
            key.CheckDigest(reply.Digest.Span) is { } reused ? reused : Read<TResponse>(reply.Value));
    }

    // The cancellation token is ignored on purpose: the handler has done its work, and recording takes no time.
    public ValueTask RecordAsync<TResponse>(
        InboxKey key, CatgaResult<TResponse> reply, CancellationToken cancellationToken = default)
    {
        _locks.Require(key);
        object written = Write(reply);
        lock (_lock)
        {
            _replies[key] = (written, key.Digest);
            _recordedKeys.Enqueue((key, clock.GetTimestamp()));
            _bytes += (written as byte[])?.Length ?? 0;
            RemoveExpiredReplies();
        }

        _locks.End(key);
        return ValueTask.CompletedTask;
    }

    public ValueTask AbandonAsync(InboxKey key, CancellationToken cancellationToken = default)
    {
        _locks.Require(key);
        _locks.End(key);
        return ValueTask.CompletedTask;
    }

    public InboxKey Complete(InboxKey key) => caller?.Complete(key with { Digest = NoContent }) ?? key;

    private object Write<TResponse>(CatgaResult<TResponse> reply)
    {
        if (!reply.TryGetValue(out TResponse? value, out _) || !_messages.Json.TryGetTypeInfo(typeof(TResponse), out _))
            return reply;

        try
        {
            return _messages.Values.WriteResponse(value, typeof(TResponse));
        }
        catch (NotSupportedException refusal)
        {
            throw new InvalidOperationException(
                $"The response cannot be stored: {typeof(TResponse)} cannot be serialized to JSON. {refusal.Message}",
                refusal);
        }
    }

    private CatgaResult<TResponse> Read<TResponse>(object reply) => reply is byte[] json
        ? _messages.Values.ReadReply<TResponse>(json)
        : (CatgaResult<TResponse>)reply;

    private void RemoveExpiredReplies()
    {
        while (_recordedKeys.TryPeek(out (InboxKey Key, long RecordedAt) oldest)
            && (_recordedKeys.Count > _options.Capacity || _bytes > MemoryBudget.OfForwarding
                || clock.GetElapsedTime(oldest.RecordedAt) >= _options.Window))
        {
            _recordedKeys.Dequeue();
            _replies.Remove(oldest.Key, out (object Value, ReadOnlyMemory<byte> Digest) reply);
            _bytes -= (reply.Value as byte[])?.Length ?? 0;
        }
    }
}
