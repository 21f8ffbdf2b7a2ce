using Catga.Messaging;
using Catga.Outbox;
using Catga.Raft.Hosting.Format;
using Catga.Store.Inboxes;
using Catga.Store.Machine;
using Catga.Store.Outboxes;
using Catga.Store.State;
using Catga.Store.Transactions;

namespace Catga.Cluster.Tests.Store;

/// <summary>Random commands of every kind. They use few keys and ids, so that they affect each other.</summary>
internal sealed class RandomStoreCommandGenerator(int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<Guid> _ids = [];
    private long _index;
    private long _term = 1;
    private long _time = 1_000;

    /// <summary>Creates the next entry of the log.</summary>
    internal byte[] Next()
    {
        _index++;
        _time += _random.Next(100);
        if (_random.Next(200) == 0)
            _term++;
        StoreCommand command = _random.Next(9) switch
        {
            0 => new OutboxClaim(_term, _random.Next(1, 20)),
            1 => new OutboxComplete(_term, [SomeId(), SomeId()]),
            2 or 3 => new OutboxFail(
                _term, [new OutboxFailure(SomeId(), "No.", _random.Next(3) == 0 ? null : Ticks(500))], 5),
            4 => new OutboxReplay(SomeId(), 1_000),
            _ => Commit(),
        };
        ByteWriter writer = new();
        // Some entries come from an earlier leader, or from one with a slow clock.
        new EntryHead(command.Kind, _term - _random.Next(2), Math.Max(0, _time - _random.Next(200))).Write(writer);
        command.Write(writer);
        return writer.ToArray();
    }

    private CommitCommand Commit() => new()
    {
        ReadAt = _index - 1 - _random.Next(3),
        Reads = _random.Next(6) == 0 ? [(Bytes("key", 60), _random.Next(2) * _index)] : [],
        Ranges = _random.Next(6) == 0 ? [new ScannedRange(Bytes("key", 60), null, _random.Next(5))] : [],
        Writes =
        [
            .. Enumerable.Range(0, _random.Next(4)).Select(_ =>
                (Bytes("key", 60), _random.Next(3) == 0 ? null : new byte[_random.Next(30)])),
        ],
        Messages = [.. Enumerable.Range(0, _random.Next(3)).Select(_ => Message())],
        Reply = _random.Next(3) == 0 ? Reply((ReplyKind)_random.Next(2)) : null,
        CommandReply = _random.Next(4) == 0 ? Reply(ReplyKind.Command) : null,
        MaxCost = 60_000,
        OutboxCapacity = 60,
    };

    private EnqueuedMessage Message()
    {
        Guid id = _random.Next(20) == 0 ? SomeId() : NewId();
        MessageEnvelope envelope = new()
        {
            Id = id,
            Name = Name("message", 5),
            Payload = new byte[_random.Next(40)],
            Key = _random.Next(3) == 0 ? null : Name("key", 4),
            Headers = _random.Next(3) == 0
                ? new Dictionary<string, string> { ["b"] = "2", ["a"] = "1" }
                : MessageHeaders.None,
        };
        return new EnqueuedMessage(envelope, _random.Next(4) == 0 ? Ticks(400) : default);
    }

    private RecordedReply Reply(ReplyKind kind) => new()
    {
        Kind = kind,
        Key = Bytes("reply", 40),
        Digest = [],
        Reply = new byte[_random.Next(20)],
        Window = Ticks(3_000),
        MaxBytes = 5_000,
    };

    private Guid NewId()
    {
        byte[] bytes = new byte[16];
        _random.NextBytes(bytes);
        _ids.Add(new Guid(bytes));
        return _ids[^1];
    }

    // This is one of the last ids, because the other messages were already removed.
    private Guid SomeId() => _ids.Count == 0 ? NewId() : _ids[^_random.Next(1, Math.Min(_ids.Count, 80) + 1)];

    private TimeSpan Ticks(int most) => new(_random.Next(1, most));

    private string Name(string what, int count) => $"{what}{_random.Next(count)}";

    private byte[] Bytes(string what, int count) => System.Text.Encoding.UTF8.GetBytes(Name(what, count));
}
