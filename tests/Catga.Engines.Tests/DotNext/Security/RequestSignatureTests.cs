using System.Security.Cryptography;
using Catga.Cluster;
using Catga.Cluster.DotNext;
using Catga.Cluster.Forwarding;
using Catga.Raft.Hosting;
using Catga.TestKit.Clocks;
using Microsoft.Extensions.Options;

namespace Catga.Engines.Tests.DotNext.Security;

public sealed class RequestSignatureTests
{
    private static readonly PeerRequest Resign =
        new("POST", "/cluster-consensus/raft", [("X-Raft-Message-Type", "Resign")], SHA256.HashData([]));

    private readonly FakeTimeProvider _clock = new();
    private readonly PeerSignatureService _signature;

    public RequestSignatureTests() => _signature = Create("a secret of many letters");

    [Fact]
    public void A_signature_is_accepted_once()
    {
        string signature = Create("a secret of many letters").Sign(Resign);

        Assert.True(_signature.Accepts(Resign, signature));
        Assert.False(_signature.Accepts(Resign, signature));
    }

    [Fact]
    public void A_signature_is_accepted_for_its_own_request_only()
    {
        string signature = _signature.Sign(Resign);

        Assert.False(_signature.Accepts(Resign with { Method = "GET" }, signature));
        Assert.False(_signature.Accepts(Resign with { Path = "/" }, signature));
        Assert.False(_signature.Accepts(Resign with { Headers = [("X-Raft-Message-Type", "Metadata")] }, signature));
        Assert.False(_signature.Accepts(Resign with { BodyHash = SHA256.HashData([1]) }, signature));
        Assert.True(_signature.Accepts(Resign with { Headers = Resign.Headers.Append(("Accept", "*/*")) }, signature));
    }

    [Theory]
    [InlineData("")]
    [InlineData("1")]
    [InlineData("-5.AB")]
    [InlineData("9223372036854775807.AB")]
    public void A_malformed_signature_is_rejected(string signature) => Assert.False(_signature.Accepts(Resign, signature));

    [Fact]
    public void A_signature_of_another_secret_is_refused() =>
        Assert.False(_signature.Accepts(Resign, Create("another secret of many letters").Sign(Resign)));

    [Fact]
    public void A_signature_of_the_secondary_secret_is_accepted() =>
        Assert.True(Create("another secret of many letters", "a secret of many letters").Accepts(Resign, _signature.Sign(Resign)));

    [Fact]
    public void An_expired_signature_is_rejected()
    {
        string signature = _signature.Sign(Resign);

        _clock.Advance(PeerSignatureService.Tolerance + TimeSpan.FromMilliseconds(1));

        Assert.False(_signature.Accepts(Resign, signature));
    }

    private PeerSignatureService Create(string secret, string? secondary = null)
    {
        RaftClusterConfiguration cluster = new() { Secret = secret, SecondarySecret = secondary };
        return new PeerSignatureService(
            new ClusterSecret(Options.Create(cluster), Options.Create(new RaftHostOptions())), _clock);
    }
}
