using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Catga.Raft.Hosting;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Streams;

/// <summary>Nodes with https endpoints use the same stream over TLS.</summary>
public sealed class TlsTests : IDisposable
{
    private readonly X509Certificate2 _certificate = Issue("CN=catga");
    private readonly X509Certificate2 _strange = Issue("CN=stranger");

    public void Dispose()
    {
        _certificate.Dispose();
        _strange.Dispose();
    }

    [Fact]
    public async Task Https_peers_connect_when_they_trust_each_others_certificates()
    {
        TransportTestHostSettings settings = new()
        {
            Certificate = _certificate,
            Adjust = options => options with { Tls = Trusting(_certificate) },
        };
        await using TransportTestHost one = await TransportTestHost.StartAsync("one", settings);
        await using TransportTestHost two = await TransportTestHost.StartAsync("two", settings);

        await PeerConnectionTests.ConnectAsync(one, two);

        Assert.Equal("https", one.Address.Scheme);
        one.Transport.Send(two.Self, new TimeoutNow(new Term(1)));
        await Poll.UntilAsync("it is heard", () => two.Events.HeardCount == 1);
    }

    [Fact]
    public async Task A_peer_with_an_untrusted_certificate_is_rejected()
    {
        TransportTestHostSettings settings = new() { Certificate = _certificate };
        await using TransportTestHost one = await TransportTestHost.StartAsync("one", settings);
        await using TransportTestHost two = await TransportTestHost.StartAsync("two", settings);

        one.Transport.SetPeers([two.Address]);
        two.Transport.SetPeers([one.Address]);

        await Poll.UntilAsync("the log says so", () => one.Log.Has("its certificate was rejected: it is") && two.Log.Has("rejected the certificate of this server")
                || two.Log.Has("its certificate was rejected: it is") && one.Log.Has("rejected the certificate of this server"));
        Assert.Equal((0, 0), (one.Events.MetCount, two.Events.MetCount));
    }

    [Fact]
    public async Task Mutual_TLS_takes_the_place_of_a_secret()
    {
        TransportTestHostSettings settings = Mutual(shown: _certificate);
        await using TransportTestHost one = await TransportTestHost.StartAsync("one", settings);
        await using TransportTestHost two = await TransportTestHost.StartAsync("two", settings);

        await PeerConnectionTests.ConnectAsync(one, two);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task With_mutual_TLS_a_peer_without_a_trusted_certificate_is_forbidden(bool showsOne)
    {
        await using TransportTestHost one = await TransportTestHost.StartAsync("one", Mutual(shown: showsOne ? _strange : null));
        await using TransportTestHost two = await TransportTestHost.StartAsync("two", Mutual(shown: showsOne ? _strange : null));

        one.Transport.SetPeers([two.Address]);
        two.Transport.SetPeers([one.Address]);

        await Poll.UntilAsync(
            "the log says so",
            () => one.Log.Has("no certificate that this node accepts") || two.Log.Has("no certificate that this node accepts"));
        await Poll.UntilAsync(
            "it is forbidden",
            () => one.Log.Has("rejected the certificate of this node") || two.Log.Has("rejected the certificate of this node"));
        Assert.Equal((0, 0), (one.Events.MetCount, two.Events.MetCount));
    }

    [Fact]
    public async Task A_new_connection_presents_the_current_certificate()
    {
        ConcurrentDictionary<string, bool> shown = new();
        PeerTlsOptions tls = Trusting(_certificate);
        tls.ClientCertificate = _certificate;
        tls.ValidateClient = certificate => shown.TryAdd(certificate.Thumbprint, true) | true;
        TransportTestHostSettings settings = Mutual(_certificate) with { Adjust = options => options with { Tls = tls } };
        await using TransportTestHost one = await TransportTestHost.StartAsync("one", settings);
        await using TransportTestHost two = await TransportTestHost.StartAsync("two", settings);
        await PeerConnectionTests.ConnectAsync(one, two);

        tls.ClientCertificate = _strange;
        one.Transport.Refuse(two.Self, "the connection opens again");

        await Poll.UntilAsync("the other certificate is shown", () => shown.ContainsKey(_strange.Thumbprint));
    }

    private TransportTestHostSettings Mutual(X509Certificate2? shown)
    {
        PeerTlsOptions tls = Trusting(_certificate);
        tls.ClientCertificate = shown;
        tls.ValidateClient = certificate => certificate.Thumbprint == _certificate.Thumbprint;
        return new TransportTestHostSettings
        {
            Secret = null,
            Certificate = _certificate,
            Adjust = options => options with { Tls = tls },
        };
    }

    private static PeerTlsOptions Trusting(X509Certificate2 certificate) => new()
    {
        ValidateServer = (_, shown, _, _) => shown is X509Certificate2 found && found.Thumbprint == certificate.Thumbprint,
    };

    private static X509Certificate2 Issue(string name)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new(name, key, HashAlgorithmName.SHA256);
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 issued = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        return X509CertificateLoader.LoadPkcs12(issued.Export(X509ContentType.Pfx), password: null);
    }
}
