using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Transport;

namespace Catga.Raft.Tests.Hosting.Codec;

/// <summary>A hello survives encoding and decoding unchanged.</summary>
public sealed class HelloCodecTests
{
    [Fact]
    public void A_hello_survives_a_round_trip()
    {
        PeerHello read = HelloCodec.Decode(HelloCodec.Encode(SampleMessages.Hello));

        Assert.Equal(SampleMessages.Hello.Bootstrap, read.Bootstrap);
        Assert.Equal(SampleMessages.Describe(SampleMessages.Founding), SampleMessages.Describe(read.Founding!));
        Assert.Equal(SampleMessages.Founding.Id, read.Founding!.Id);
        Assert.Equal(SampleMessages.Hello.Metadata, read.Metadata);
        Assert.Equal(
            SampleMessages.Hello with { Bootstrap = [], Founding = null },
            read with { Bootstrap = [], Founding = null, Metadata = SampleMessages.Hello.Metadata });
    }

    [Fact]
    public void A_hello_without_a_cluster_survives_a_round_trip()
    {
        PeerHello hello = SampleMessages.Hello with { Founding = null, Bootstrap = [] };

        PeerHello read = HelloCodec.Decode(HelloCodec.Encode(hello));

        Assert.Null(read.Founding);
        Assert.Empty(read.Bootstrap);
    }

    [Fact]
    public void A_truncated_hello_and_one_with_trailing_bytes_are_rejected()
    {
        byte[] whole = HelloCodec.Encode(SampleMessages.Hello);

        Assert.Throws<InvalidDataException>(() => HelloCodec.Decode(whole.AsMemory(0, whole.Length / 2)));
        Assert.Throws<InvalidDataException>(() => HelloCodec.Decode((byte[])[.. whole, 0]));
    }

    [Fact]
    public void An_endpoint_must_be_an_http_address()
    {
        PeerHello hello = SampleMessages.Hello with { Endpoint = new Uri("file:///etc/passwd") };

        Assert.Throws<InvalidDataException>(() => HelloCodec.Decode(HelloCodec.Encode(hello)));
    }
}
