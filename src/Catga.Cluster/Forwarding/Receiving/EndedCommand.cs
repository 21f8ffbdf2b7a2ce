using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Catga.Inbox;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>What a duplicate needs from a command that has ended. A success keeps no object except its value.</summary>
internal readonly struct EndedCommand
{
    private readonly Digest _digest;
    private readonly ReadOnlyMemory<byte> _value;
    private readonly string? _node;
    private readonly ForwardedCommandResponse? _failure;

    public EndedCommand(CachedResponse cached, ForwardedCommandResponse answer)
    {
        cached.Key.Digest.Span.CopyTo(_digest);
        _value = answer.Value.GetValueOrDefault();
        _node = answer.Node;
        _failure = answer.Outcome == ForwardedOutcome.Succeeded ? null : answer;
    }

    public CachedResponse ToRecord(InboxKey key)
    {
        CachedResponse cached = new(key with { Digest = _digest[..].ToArray() }, begunAt: 0);
        cached.Complete(_failure ?? new() { Outcome = ForwardedOutcome.Succeeded, Value = _value, Node = _node });
        return cached;
    }

    [InlineArray(SHA256.HashSizeInBytes)]
    private struct Digest
    {
        private byte _element;
    }
}
