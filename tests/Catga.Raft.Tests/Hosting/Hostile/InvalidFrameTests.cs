using Catga.Raft.Hosting.Security;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Hostile;

/// <summary>An unexpected frame closes the stream, and the node logs the reason.</summary>
public sealed class InvalidFrameTests
{
    private static readonly byte[] Message = Codec.SampleMessages.Encode(new TimeoutNow(new Term(1)));

    [Fact]
    public Task A_replayed_frame_closes_the_stream() => ClosesAsync("frame 1 was received instead of frame 2", seal =>
    {
        byte[] frame = Seal(seal, Message);
        return [.. frame, .. frame];
    });

    [Fact]
    public Task Reordered_frames_close_the_stream() => ClosesAsync("frame 2 was received instead of frame 1", seal =>
    {
        byte[] first = Seal(seal, Message);
        return [.. Seal(seal, Message), .. first];
    });

    [Fact]
    public Task A_modified_frame_closes_the_stream() => ClosesAsync("the checksum of frame 1 is wrong", seal =>
    {
        byte[] frame = Seal(seal, Message);
        frame[FrameCipher.HeaderBytes] ^= 1;
        return frame;
    });

    [Fact]
    public Task A_frame_of_another_version_closes_the_stream() => ClosesAsync("a frame has version 2 instead of 1", seal =>
    {
        byte[] frame = Seal(seal, Message);
        frame[4] = 2;
        return frame;
    });

    [Fact]
    public Task A_frame_length_above_the_maximum_closes_the_stream() => ClosesAsync(
        "a frame has 2147483647 bytes", _ => [.. BitConverter.GetBytes(int.MaxValue), .. new byte[10]]);

    [Fact]
    public Task A_frame_length_below_the_minimum_closes_the_stream() => ClosesAsync(
        "a frame has 3 bytes", _ => [3, 0, 0, 0, .. new byte[10]]);

    [Fact]
    public Task A_frame_of_an_unknown_kind_closes_the_stream() => ClosesAsync("a frame has the unknown kind 99", seal => Seal(seal, [], (FrameKind)99));

    [Fact]
    public Task A_second_peer_check_result_closes_the_stream() => ClosesAsync("a frame has the unknown kind 1", seal => Seal(seal, [0], FrameKind.PeerCheckResult));

    [Fact]
    public Task A_message_of_an_unknown_kind_closes_the_stream() => ClosesAsync("The message kind 250 is unknown", seal => Seal(seal, [250, 1, 2, 3]));

    [Fact]
    public Task A_truncated_message_closes_the_stream() => ClosesAsync("bytes were expected", seal => Seal(seal, Message[..1]));

    private static async Task ClosesAsync(string reason, Func<FrameCipher, byte[]> write)
    {
        await using TransportTestHost node = await TransportTestHost.StartAsync("node");
        await using RawPeerClient peer = await RawPeerClient.MeetAsync(node, "peer");
        using FrameCipher seal = new(peer.Opened!.Keys.SendFrames);
        Seal(seal, [0]); // The peer check result, which the peer has already sent.

        await peer.WriteAsync(write(seal));
        await peer.ReadToEndAsync();

        await Poll.UntilAsync("they have parted", () => node.Events.PartedCount == 1);
        Assert.Contains(
            node.Log.Lines, line => line.StartsWith("Warning", StringComparison.Ordinal) && line.Contains(reason, StringComparison.Ordinal));
        await using RawPeerClient good = await RawPeerClient.MeetAsync(node, "good");
    }

    private static byte[] Seal(FrameCipher seal, byte[] payload, FrameKind kind = FrameKind.Messages)
    {
        byte[] frame = new byte[payload.Length + FrameCipher.OverheadBytes];
        seal.Seal(kind, payload, frame);
        return frame;
    }
}
