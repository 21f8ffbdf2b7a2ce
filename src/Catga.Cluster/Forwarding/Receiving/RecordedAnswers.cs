using Catga.Inbox;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>
/// The commands that the leader has begun in one term, and its answers. If a command arrives again, the sender gets the
/// same answer. Commands for one node have a separate record, with term 0.
/// </summary>
/// <remarks>
/// Every command that was begun is remembered, also when it failed, threw or was cancelled, so that none runs twice.
/// An owner keeps a transient failure under the <see cref="ForwardedCommand.SendId"/> instead of the command's ID.
/// The memory is limited. After something was forgotten early, a repeat that may be older than that gets the answer
/// that its outcome is unknown.
/// </remarks>
internal sealed class RecordedAnswers(long term, ForwardingOptions options, TimeProvider clock)
{
    // The sender read its clock before the request travelled.
    private static readonly TimeSpan LongestTravel = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<InboxKey, LinkedListNode<RecordedAnswer>> _byKey = [];
    private readonly LinkedList<RecordedAnswer> _byAge = [];
    private long _bytes;

    // An earlier process on this node may have run a command, and its record is gone. Another leader is noticed by its
    // term.
    private long _forgottenUntil = term == 0 ? clock.GetTimestamp() : long.MinValue;

    public long Term => term;

    /// <summary>Finds the record of a command, or makes one.</summary>
    /// <param name="command">The command.</param>
    /// <param name="key">Its id, its message and its caller, and a digest of its body.</param>
    /// <param name="record">
    /// The record. Null when the command must not run here, because an earlier attempt may have run without leaving a
    /// record.
    /// </param>
    /// <returns>True when the record is new, and the caller has to run the command.</returns>
    public bool TryBegin(ForwardedCommand command, InboxKey key, out RecordedAnswer? record)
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

    /// <summary>Finds the record of a command with the same id and body, and makes none.</summary>
    public RecordedAnswer? Find(ForwardedCommand command, InboxKey key)
    {
        lock (_lock)
        {
            RecordedAnswer? record = Join(command, key);
            return record?.Key.Digest.Span.SequenceEqual(key.Digest.Span) == true ? record : null;
        }
    }

    public void Complete(RecordedAnswer record, ForwardedAnswer answer)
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

    /// <summary>Keeps an answer only for the sends that have waited for it. A later send runs the command.</summary>
    public void CompleteSends(RecordedAnswer record, ForwardedAnswer answer)
    {
        lock (_lock)
        {
            Withdraw(record, answer);
            foreach (Guid send in record.Sends)
                Complete(Add(record.Key with { MessageId = send }, record.BegunAt), answer);
        }
    }

    /// <summary>Removes the record of a command that was refused before it ran. Another attempt may run it.</summary>
    public void Withdraw(RecordedAnswer record, ForwardedAnswer refusal)
    {
        lock (_lock)
        {
            if (_byKey.Remove(record.Key, out LinkedListNode<RecordedAnswer>? node))
                _byAge.Remove(node);
        }

        record.Complete(refusal);
    }

    private RecordedAnswer? Join(ForwardedCommand command, InboxKey key)
    {
        if (command.SendId is { } send && _byKey.GetValueOrDefault(key with { MessageId = send }) is { } own)
            return own.Value;

        RecordedAnswer? record = _byKey.GetValueOrDefault(key)?.Value;
        record?.AddSend(command);
        return record;
    }

    private RecordedAnswer Add(InboxKey key, long begunAt) =>
        (_byKey[key] = _byAge.AddLast(new RecordedAnswer(key, begunAt))).Value;

    private bool IsForgotten(TimeSpan age, long now) =>
        _forgottenUntil != long.MinValue && age + LongestTravel >= clock.GetElapsedTime(_forgottenUntil, now);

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
        LinkedListNode<RecordedAnswer>? node = _byAge.First;
        while (node is not null && (_byKey.Count > options.MaxRecordedReplies || _bytes > options.MaxRecordedBytes))
        {
            LinkedListNode<RecordedAnswer>? next = node.Next;
            if (node.Value.Answer.IsCompleted)
                Forget(node);
            node = next;
        }
    }

    private void Forget(LinkedListNode<RecordedAnswer> node)
    {
        _byAge.Remove(node);
        _byKey.Remove(node.Value.Key);
        _bytes -= node.Value.Bytes;
        _forgottenUntil = Math.Max(_forgottenUntil, node.Value.BegunAt);
    }
}

/// <summary>A command that was begun on this node, and its answer.</summary>
/// <param name="key">Tells the command from all others, and contains a digest of its body.</param>
/// <param name="begunAt">When it was begun, on the monotonic clock.</param>
internal sealed class RecordedAnswer(InboxKey key, long begunAt)
{
    private readonly TaskCompletionSource<ForwardedAnswer> _answer =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private List<Guid>? _sends;

    public InboxKey Key => key;

    public long BegunAt => begunAt;

    /// <summary>When the answer was given. A command can run for longer than answers are remembered.</summary>
    public long EndedAt { get; set; }

    /// <summary>The size of the answer.</summary>
    public int Bytes { get; set; }

    /// <summary>Whether the handler has returned a success, or an error that a repeat would get again.</summary>
    public bool IsFinal { get; set; }

    /// <summary>The sends that have arrived while the command was running.</summary>
    public IReadOnlyList<Guid> Sends => _sends ?? [];

    public Task<ForwardedAnswer> Answer => _answer.Task;

    public void AddSend(ForwardedCommand command)
    {
        if (command.SendId is { } send && !Answer.IsCompleted && !(_sends ??= []).Contains(send))
            _sends.Add(send);
    }

    public void Complete(ForwardedAnswer answer) => _answer.TrySetResult(answer);
}
