using Catga.Raft.Hosting.Format;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Security;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Opens a connection: exchanges nonces, proofs and decisions. See <see cref="Handshake"/>.</summary>
internal sealed class ConnectionNegotiator(
    RaftTransportOptions options, SharedSecret secret,
    Func<PeerHello, ConnectionTieBreakCandidate, PeerCheckResult> checkPeer)
{
    public Task<OpenedStream> DialAsync(Uri at, Stream stream, PeerHello self, CancellationToken cancellationToken) =>
        MapErrorsAsync(async () =>
        {
            HandshakeChannel channel = new(stream);
            Handshake handshake = new(secret, isDialer: true);
            HandshakePreamble own =
                await SendPreambleAsync(channel, handshake, cancellationToken).ConfigureAwait(false);
            HandshakePreamble other =
                await ReceivePreambleAsync(channel, handshake, cancellationToken).ConfigureAwait(false);
            CheckVersions(own, other);
            await SendProofAsync(channel, handshake, self, cancellationToken).ConfigureAwait(false);
            PeerHello peer = await ReceiveProofAsync(channel, handshake, cancellationToken).ConfigureAwait(false);
            return await ExchangeChecksAsync(stream, channel, handshake, peer, at, cancellationToken)
                .ConfigureAwait(false);
        });

    public Task<OpenedStream> AcceptAsync(Stream stream, PeerHello self, CancellationToken cancellationToken) =>
        MapErrorsAsync(async () =>
        {
            HandshakeChannel channel = new(stream);
            Handshake handshake = new(secret, isDialer: false);
            HandshakePreamble other =
                await ReceivePreambleAsync(channel, handshake, cancellationToken).ConfigureAwait(false);
            HandshakePreamble own =
                await SendPreambleAsync(channel, handshake, cancellationToken).ConfigureAwait(false);
            CheckVersions(own, other);
            PeerHello peer = await ReceiveProofAsync(channel, handshake, cancellationToken).ConfigureAwait(false);
            await SendProofAsync(channel, handshake, self, cancellationToken).ConfigureAwait(false);
            return await ExchangeChecksAsync(stream, channel, handshake, peer, null, cancellationToken)
                .ConfigureAwait(false);
        });

    private async Task<HandshakePreamble> SendPreambleAsync(
        HandshakeChannel channel, Handshake handshake, CancellationToken cancellationToken)
    {
        HandshakePreamble own = HandshakePreamble.Draw(options.Versions.Oldest, options.Versions.Newest);
        byte[] sent = own.Encode();
        handshake.Add(sent);
        await channel.WriteAsync(sent, cancellationToken).ConfigureAwait(false);
        return own;
    }

    private static async Task<HandshakePreamble> ReceivePreambleAsync(
        HandshakeChannel channel, Handshake handshake, CancellationToken cancellationToken)
    {
        byte[] received = await channel.ReadAsync(HandshakePreamble.Bytes, HandshakePreamble.Bytes, cancellationToken)
            .ConfigureAwait(false);
        handshake.Add(received);
        return HandshakePreamble.Decode(received);
    }

    private static void CheckVersions(HandshakePreamble own, HandshakePreamble other)
    {
        if (HandshakePreamble.Common(own, other) is null)
        {
            throw new PeerConnectionException(
                PeerConnectionFailure.Refused,
                $"it supports the protocol versions {other.Oldest} to {other.Newest}, "
                + $"and this node {own.Oldest} to {own.Newest}: one of them must be upgraded");
        }
    }

    private static async Task SendProofAsync(
        HandshakeChannel channel, Handshake handshake, PeerHello self, CancellationToken cancellationToken)
    {
        byte[] hello = HelloCodec.Encode(self);
        handshake.Add(hello);
        byte[] proof = handshake.Prove();
        await channel.WriteAsync((byte[])[.. hello, .. proof], cancellationToken).ConfigureAwait(false);
    }

    // The content of the hello is not used before its proof has been checked.
    private static async Task<PeerHello> ReceiveProofAsync(
        HandshakeChannel channel, Handshake handshake, CancellationToken cancellationToken)
    {
        byte[] received;
        try
        {
            received = await channel
                .ReadAsync(Handshake.ProofBytes, WireLimits.HelloBytes + Handshake.ProofBytes, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (IOException)
        {
            throw new PeerConnectionException(
                PeerConnectionFailure.NotAuthenticated,
                "it closed the connection during authentication: is Cluster:Secret the same on both nodes?");
        }

        ReadOnlyMemory<byte> hello = received.AsMemory(0, received.Length - Handshake.ProofBytes);
        handshake.Add(hello.Span);
        if (!handshake.Accepts(received.AsSpan(hello.Length)))
        {
            throw new PeerConnectionException(
                PeerConnectionFailure.NotAuthenticated,
                "its authentication failed: is Cluster:Secret the same on both nodes?");
        }

        return HelloCodec.Decode(hello);
    }

    // Both sides always send their decision and read the other one, so that both know why a connection is rejected.
    private async Task<OpenedStream> ExchangeChecksAsync(
        Stream stream, HandshakeChannel channel, Handshake handshake, PeerHello peer, Uri? dialledAt,
        CancellationToken cancellationToken)
    {
        SessionKeys keys = handshake.DeriveKeys();
        OpenedStream opened = new()
        {
            Peer = peer,
            Keys = keys,
            DialledUri = dialledAt,
            Reader = new FrameReader(channel.Source, new FrameCipher(keys.ReceiveFrames), options.MaxFrameBytes),
            Writer = new FrameWriter(stream, new FrameCipher(keys.SendFrames)),
        };
        try
        {
            PeerCheckResult own = checkPeer(peer, opened.Description);
            await opened.Writer.WriteAsync(FrameKind.PeerCheckResult, own.Encode(), cancellationToken)
                .ConfigureAwait(false);
            PeerCheckResult other = await ReceiveResultAsync(opened.Reader, cancellationToken).ConfigureAwait(false);
            Combine(own, other, $"{peer.Self} at {peer.Endpoint}");
            return opened;
        }
        catch
        {
            opened.Dispose();
            throw;
        }
    }

    private static async Task<PeerCheckResult> ReceiveResultAsync(
        FrameReader reader, CancellationToken cancellationToken)
    {
        (FrameKind kind, ReadOnlyMemory<byte> payload) =
            await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        return kind == FrameKind.PeerCheckResult && PeerCheckResult.Decode(payload.Span) is { } result
            ? result
            : throw new InvalidDataException("the first frame contains no decision");
    }

    private static void Combine(PeerCheckResult own, PeerCheckResult other, string peer)
    {
        (PeerConnectionFailure Failure, string Reason)? refusal = (own.Kind, other.Kind) switch
        {
            (PeerCheckOutcome.Refused, _) => (PeerConnectionFailure.Refused, own.Reason),
            (_, PeerCheckOutcome.Refused) => (PeerConnectionFailure.Refused, $"it rejected this node: {other.Reason}"),
            (PeerCheckOutcome.Accepted, PeerCheckOutcome.Accepted) => null,
            _ => (PeerConnectionFailure.Duplicate, "there is already a connection to it"),
        };
        if (refusal is { } failure)
            throw new PeerConnectionException(failure.Failure, failure.Reason) { Peer = peer };
    }

    private static async Task<OpenedStream> MapErrorsAsync(Func<Task<OpenedStream>> open)
    {
        try
        {
            return await open().ConfigureAwait(false);
        }
        catch (Exception broken) when (broken is IOException or ObjectDisposedException)
        {
            throw new PeerConnectionException(PeerConnectionFailure.Unreachable, broken.Message);
        }
        catch (InvalidDataException wrong)
        {
            throw new PeerConnectionException(PeerConnectionFailure.ProtocolError, wrong.Message);
        }
    }
}

/// <summary>A connection after a successful handshake.</summary>
internal sealed record OpenedStream : IDisposable
{
    public required PeerHello Peer { get; init; }

    public required SessionKeys Keys { get; init; }

    /// <summary>The endpoint that this node connected to; null if the peer has opened the connection.</summary>
    public required Uri? DialledUri { get; init; }

    public bool IsDialledHere => DialledUri is not null;

    public required FrameReader Reader { get; init; }

    public required FrameWriter Writer { get; init; }

    public ConnectionTieBreakCandidate Description =>
        new(Peer.Self, Peer.Endpoint, Peer.BornAt, IsDialledHere, IsSilent: false);

    public void Dispose()
    {
        Reader.Dispose();
        Writer.Dispose();
    }
}
