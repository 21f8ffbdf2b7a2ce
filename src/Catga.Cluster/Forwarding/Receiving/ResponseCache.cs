using Catga.Inbox;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>
/// Caches the responses to the commands that the leader has started in one term, so that a resent command gets the same
/// response. Commands for a specific node have a separate cache, with term 0.
/// </summary>
/// <remarks>
/// Every started command is cached, even if it failed, threw or was canceled, so that none runs twice. A transient
/// failure is cached under the <see cref="ForwardedCommand.SendId"/> instead of the command's ID. The cache has a
/// size limit. After an eviction, a resent command that may be as old as the evicted entry gets an unknown outcome.
/// </remarks>
internal sealed class ResponseCache(long term, ForwardingOptions options, TimeProvider clock)
{
    // Allows for the network delay, because the sender measured the command's age before sending it.
    private static readonly TimeSpan MaxNetworkDelay = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<InboxKey, CachedResponse> _runningCommands = [];

    // Ended commands outlive several garbage collections, so they are structs instead of linked objects.
    private readonly Dictionary<Identity, EndedCommand> _endedCommands = [];
    private readonly Queue<Expiration> _expirations = [];
    private long _bytes;

    // An earlier process on this node may have run a command, and its record is gone. A leader's cache does not need
    // this, because the term changes.
    private long _forgottenUntil = term == 0 ? clock.GetTimestamp() : long.MinValue;

    public long Term => term;

    /// <summary>Finds the record of a command, or creates one.</summary>
    /// <param name="command">The command.</param>
    /// <param name="key">Its id, its message and its caller, and a digest of its body.</param>
    /// <param name="cached">
    /// The record. Null when the command must not run here, because an earlier attempt may have run without leaving a
    /// record.
    /// </param>
    /// <returns>True when the record is new, and the caller has to run the command.</returns>
    public bool TryBegin(ForwardedCommand command, InboxKey key, out CachedResponse? cached)
    {
        long now = clock.GetTimestamp();
        lock (_lock)
        {
            ForgetOld(now);
            cached = Join(command, key);
            if (cached is not null)
                return false;

            // With RecordedSince set, the replicated store knows whether the command has run before, under any leader.
            if (command is { RecordedSince: null, BegunTerm: { } begun }
                && (begun != term || IsForgotten(command.Age, now)))
            {
                return false;
            }

            _runningCommands[key] = cached = new(key, now);
            cached.AddSend(command);
            MakeRoom();
            return true;
        }
    }

    /// <summary>Finds the record of a command with the same id and body, without creating one.</summary>
    public CachedResponse? Find(ForwardedCommand command, InboxKey key)
    {
        lock (_lock)
        {
            CachedResponse? cached = Join(command, key);
            return cached is not null && key.CheckDigest(cached.Key.Digest.Span) is null ? cached : null;
        }
    }

    /// <summary>Gives the response to the waiting attempts, and caches it for later duplicates.</summary>
    public void Complete(CachedResponse cached, ForwardedCommandResponse answer, ReplyRetention retention)
    {
        lock (_lock)
        {
            _runningCommands.Remove(cached.Key);
            if (retention == ReplyRetention.ForCommand)
                AddEnded(cached.Key, cached, answer);
            foreach (Guid send in retention == ReplyRetention.ForSends ? cached.Sends : [])
                AddEnded(cached.Key with { MessageId = send }, cached, answer);
        }

        cached.Complete(answer);
    }

    private CachedResponse? Join(ForwardedCommand command, InboxKey key)
    {
        if (command.SendId is { } send && FindEnded(key with { MessageId = send }) is { } own)
            return own;

        CachedResponse? cached = _runningCommands.GetValueOrDefault(key);
        cached?.AddSend(command);
        return cached ?? FindEnded(key);
    }

    private CachedResponse? FindEnded(InboxKey key) =>
        _endedCommands.TryGetValue(Identity.Of(key), out EndedCommand ended) ? ended.ToRecord(key) : null;

    // The new response stays until the next command, even if it exceeds the size limit by itself.
    private void AddEnded(InboxKey key, CachedResponse cached, ForwardedCommandResponse answer)
    {
        int bytes = answer.Value?.Length ?? FailureDetails.TraceIn(answer.Error)?.Length ?? 0;
        _endedCommands[Identity.Of(key)] = new(cached, answer);
        _bytes += bytes;
        MakeRoom();
        _expirations.Enqueue(new(Identity.Of(key), cached.BegunAt, clock.GetTimestamp(), bytes));
    }

    private bool IsForgotten(TimeSpan age, long now) =>
        _forgottenUntil != long.MinValue && age + MaxNetworkDelay >= clock.GetElapsedTime(_forgottenUntil, now);

    private void ForgetOld(long now)
    {
        while (_expirations.TryPeek(out Expiration oldest)
            && clock.GetElapsedTime(oldest.EndedAt, now) > options.ReplyWindow)
        {
            ForgetOldest();
        }
    }

    private void MakeRoom()
    {
        while (_expirations.Count > 0
            && (_runningCommands.Count + _endedCommands.Count > options.MaxRecordedReplies
                || _bytes > options.MaxRecordedBytes))
        {
            ForgetOldest();
        }
    }

    private void ForgetOldest()
    {
        Expiration oldest = _expirations.Dequeue();
        _endedCommands.Remove(oldest.Command);
        _bytes -= oldest.Bytes;
        _forgottenUntil = Math.Max(_forgottenUntil, oldest.BegunAt);
    }

    private readonly record struct Identity(string Message, Guid Id, string? Caller)
    {
        public static Identity Of(InboxKey key) => new(key.MessageName, key.MessageId, key.Caller);

        public override int GetHashCode() => HashCode.Combine(Id, Caller);
    }

    private readonly record struct Expiration(Identity Command, long BegunAt, long EndedAt, int Bytes);
}
