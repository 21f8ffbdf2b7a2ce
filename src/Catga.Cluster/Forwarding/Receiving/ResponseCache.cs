using Catga.Inbox;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>
/// Caches the responses to the commands that the leader has started in one term, so that a resent command gets the same
/// response. Commands for a specific node have a separate cache, with term 0.
/// </summary>
/// <remarks>
/// Every started command is cached, even if it failed, threw or was canceled, so that none runs twice. An owner caches
/// a transient failure under the <see cref="ForwardedCommand.SendId"/> instead of the command's ID. The cache has a
/// size limit. After an eviction, a resent command that may be as old as the evicted entry gets an unknown outcome.
/// </remarks>
internal sealed class ResponseCache(long term, ForwardingOptions options, TimeProvider clock)
{
    // Allows for the network delay, because the sender measured the command's age before sending it.
    private static readonly TimeSpan MaxNetworkDelay = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<InboxKey, LinkedListNode<CachedResponse>> _byKey = [];
    private readonly LinkedList<CachedResponse> _byAge = [];
    private long _bytes;

    // An earlier process on this node may have run a command, and its record is gone. A leader's cache does not need
    // this, because the term changes.
    private long _forgottenUntil = term == 0 ? clock.GetTimestamp() : long.MinValue;

    public long Term => term;

    /// <summary>Finds the record of a command, or creates one.</summary>
    /// <param name="command">The command.</param>
    /// <param name="key">Its id, its message and its caller, and a digest of its body.</param>
    /// <param name="record">
    /// The record. Null when the command must not run here, because an earlier attempt may have run without leaving a
    /// record.
    /// </param>
    /// <returns>True when the record is new, and the caller has to run the command.</returns>
    public bool TryBegin(ForwardedCommand command, InboxKey key, out CachedResponse? record)
    {
        long now = clock.GetTimestamp();
        lock (_lock)
        {
            ForgetOld(now);
            record = Join(command, key);
            if (record is not null)
                return false;

            // With RecordedSince set, the replicated store knows whether the command has run before, under any leader.
            if (command is { RecordedSince: null, BegunTerm: { } begun }
                && (begun != term || IsForgotten(command.Age, now)))
            {
                return false;
            }

            record = Add(key, now);
            record.AddSend(command);
            MakeRoom();
            return true;
        }
    }

    /// <summary>Finds the record of a command with the same id and body, without creating one.</summary>
    public CachedResponse? Find(ForwardedCommand command, InboxKey key)
    {
        lock (_lock)
        {
            CachedResponse? record = Join(command, key);
            return record?.Key.Digest.Span.SequenceEqual(key.Digest.Span) == true ? record : null;
        }
    }

    public void Complete(CachedResponse record, ForwardedCommandResponse answer)
    {
        lock (_lock)
        {
            record.EndedAt = clock.GetTimestamp();
            record.Bytes = answer.Value?.Length ?? FailureDetails.TraceIn(answer.Error)?.Length ?? 0;
            _bytes += record.Bytes;
            MakeRoom();
        }

        record.Complete(answer);
    }

    /// <summary>Caches a response only for the sends that waited for it. A later send runs the command.</summary>
    public void CompleteSends(CachedResponse record, ForwardedCommandResponse answer)
    {
        lock (_lock)
        {
            Withdraw(record, answer);
            foreach (Guid send in record.Sends)
                Complete(Add(record.Key with { MessageId = send }, record.BegunAt), answer);
        }
    }

    /// <summary>Completes and removes a command's record, so that another attempt can run the command.</summary>
    public void Withdraw(CachedResponse record, ForwardedCommandResponse refusal)
    {
        lock (_lock)
        {
            if (_byKey.Remove(record.Key, out LinkedListNode<CachedResponse>? node))
                _byAge.Remove(node);
        }

        record.Complete(refusal);
    }

    private CachedResponse? Join(ForwardedCommand command, InboxKey key)
    {
        if (command.SendId is { } send && _byKey.GetValueOrDefault(key with { MessageId = send }) is { } own)
            return own.Value;

        CachedResponse? record = _byKey.GetValueOrDefault(key)?.Value;
        record?.AddSend(command);
        return record;
    }

    private CachedResponse Add(InboxKey key, long begunAt) =>
        (_byKey[key] = _byAge.AddLast(new CachedResponse(key, begunAt))).Value;

    private bool IsForgotten(TimeSpan age, long now) =>
        _forgottenUntil != long.MinValue && age + MaxNetworkDelay >= clock.GetElapsedTime(_forgottenUntil, now);

    private void ForgetOld(long now)
    {
        while (_byAge.First is { Value.Answer.IsCompleted: true } oldest
            && clock.GetElapsedTime(oldest.Value.EndedAt, now) > options.ReplyWindow)
        {
            Forget(oldest);
        }
    }

    private void MakeRoom()
    {
        LinkedListNode<CachedResponse>? node = _byAge.First;
        while (node is not null && (_byKey.Count > options.MaxRecordedReplies || _bytes > options.MaxRecordedBytes))
        {
            LinkedListNode<CachedResponse>? next = node.Next;
            if (node.Value.Answer.IsCompleted)
                Forget(node);
            node = next;
        }
    }

    private void Forget(LinkedListNode<CachedResponse> node)
    {
        _byAge.Remove(node);
        _byKey.Remove(node.Value.Key);
        _bytes -= node.Value.Bytes;
        _forgottenUntil = Math.Max(_forgottenUntil, node.Value.BegunAt);
    }
}

/// <summary>A command that was started on this node, and its response.</summary>
/// <param name="key">Identifies the command, and contains a digest of its body.</param>
/// <param name="begunAt">When the command started, on the monotonic clock.</param>
internal sealed class CachedResponse(InboxKey key, long begunAt)
{
    private readonly TaskCompletionSource<ForwardedCommandResponse> _answer =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private List<Guid>? _sends;

    public InboxKey Key => key;

    public long BegunAt => begunAt;

    /// <summary>When the command completed. It can run for longer than responses are cached.</summary>
    public long EndedAt { get; set; }

    /// <summary>The size of the response.</summary>
    public int Bytes { get; set; }

    /// <summary>Whether the handler has returned a success, or an error that a repeat would get again.</summary>
    public bool IsFinal { get; set; }

    /// <summary>The sends that have arrived while the command was running.</summary>
    public IReadOnlyList<Guid> Sends => _sends ?? [];

    public Task<ForwardedCommandResponse> Answer => _answer.Task;

    public void AddSend(ForwardedCommand command)
    {
        if (command.SendId is { } send && !Answer.IsCompleted && !(_sends ??= []).Contains(send))
            _sends.Add(send);
    }

    public void Complete(ForwardedCommandResponse answer) => _answer.TrySetResult(answer);
}
