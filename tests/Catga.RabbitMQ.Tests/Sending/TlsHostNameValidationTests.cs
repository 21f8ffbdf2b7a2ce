using System.Net.Security;
using Catga.RabbitMQ.Tests.Broker;
using Catga.TestKit.Brokers;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Tests.Sending;

/// <summary>The password goes only to a server whose certificate has the name of the broker.</summary>
public sealed class TlsHostNameValidationTests(RabbitMqFixture broker)
{
    private const string OtherName = "other.example";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_certificate_for_another_name_is_refused(bool setsAddressOnFactory)
    {
        await using TlsProxy entrance = new(broker.Address, OtherName);

        await using TestService shop = setsAddressOnFactory
            ? await StartAsync(broker.Address, factory => factory.Uri = entrance.Address)
            : await StartAsync(entrance.Address, _ => { });

        Assert.False(await entrance.IsUsed.InTimeAsync());
        await shop.WaitForHealthAsync(HealthStatus.Unhealthy, "a trusted certificate for the host");
    }

    [Fact]
    public Task A_certificate_for_the_host_is_accepted() => ConnectAsync("localhost", _ => { });

    [Fact]
    public Task A_certificate_for_the_host_that_the_application_sets_is_accepted() =>
        ConnectAsync("127.0.0.1", factory => factory.HostName = "127.0.0.1");

    [Fact]
    public Task The_application_can_expect_another_name() =>
        ConnectAsync(OtherName, factory => factory.Ssl.ServerName = OtherName);

    [Fact]
    public Task The_application_can_accept_every_name() => ConnectAsync(
        OtherName, factory => factory.Ssl.AcceptablePolicyErrors = SslPolicyErrors.RemoteCertificateNameMismatch);

    [Fact]
    public Task The_application_can_check_the_certificate_itself() => ConnectAsync(
        OtherName,
        factory => factory.Ssl.CertificateValidationCallback = (_, certificate, _, _) =>
            string.Equals(certificate?.Subject, $"CN={OtherName}", StringComparison.Ordinal));

    private async Task ConnectAsync(string name, Action<ConnectionFactory> configure)
    {
        await using TlsProxy entrance = new(broker.Address, name);

        await using TestService shop = await StartAsync(entrance.Address, configure);

        Assert.True(await entrance.IsUsed.InTimeAsync());
        await shop.WaitForHealthAsync(HealthStatus.Healthy);
    }

    // The machine does not know the issuer of the certificate, so the service trusts every issuer.
    private Task<TestService> StartAsync(Uri address, Action<ConnectionFactory> configure) => TestService.StartAsync(
        broker,
        bus =>
        {
            bus.Broker = address;
            bus.ConfigureConnection = factory =>
            {
                configure(factory);
                factory.Ssl.AcceptablePolicyErrors |= SslPolicyErrors.RemoteCertificateChainErrors;
            };
        });
}
