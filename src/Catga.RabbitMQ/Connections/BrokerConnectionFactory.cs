using System.Net.Security;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Connections;

/// <summary>Creates the settings of a connection.</summary>
/// <remarks>
/// When it is given an <c>amqps</c> address, the client accepts a certificate for any host name. Anyone with a trusted
/// certificate could then obtain the password, so only the application may allow that.
/// </remarks>
internal static class BrokerConnectionFactory
{
    /// <summary>Opens a connection to the broker, or to any of its hosts that responds.</summary>
    internal static Task<IConnection> ConnectAsync(
        RabbitMqOptions options, string applicationName, CancellationToken cancellationToken)
    {
        ConnectionFactory factory = Create(options, applicationName);
        return options.Hosts.Count == 0
            ? factory.CreateConnectionAsync(cancellationToken)
            : factory.CreateConnectionAsync(
                [.. options.Hosts.Select(host => CreateEndpoint(factory, ReadHost(host)!))], cancellationToken);
    }

    /// <summary>Parses a host with an optional port; null if the text is not a host.</summary>
    internal static Uri? ReadHost(string text) =>
        !text.Any("/@,;?# ".Contains) && Uri.TryCreate($"amqp://{text}", UriKind.Absolute, out Uri? host)
        && host.Host.Length > 0
            ? host
            : null;

    // If ConfigureConnection sets another Uri, or the same HostName and Ssl.ServerName, only a validation callback can
    // accept a name mismatch.
    internal static ConnectionFactory Create(RabbitMqOptions options, string applicationName)
    {
        ConnectionFactory factory = new()
        {
            Uri = options.Broker,
            ClientProvidedName = applicationName,
            AutomaticRecoveryEnabled = false,
            TopologyRecoveryEnabled = false,
        };
        factory.Ssl.AcceptablePolicyErrors = SslPolicyErrors.None;

        // These copies reveal by reference equality what the application assigns, even if the text is the same.
        string host = factory.HostName = new(factory.HostName);
        string serverName = factory.Ssl.ServerName = new(host);
        options.ConfigureConnection?.Invoke(factory);

        // Assigning another address sets both properties to the same new string.
        if (!ReferenceEquals(factory.HostName, host) && ReferenceEquals(factory.HostName, factory.Ssl.ServerName))
            factory.Ssl.AcceptablePolicyErrors &= ~SslPolicyErrors.RemoteCertificateNameMismatch;
        if (ReferenceEquals(factory.Ssl.ServerName, serverName))
            factory.Ssl.ServerName = factory.HostName;
        return factory;
    }

    // Each host needs a certificate for its own name, unless the application expects the same name for all.
    private static AmqpTcpEndpoint CreateEndpoint(ConnectionFactory factory, Uri host)
    {
        SslOption tls = factory.Ssl;
        string name = tls.ServerName == factory.HostName ? host.IdnHost : tls.ServerName;
        SslOption own = new(name, tls.CertPath, tls.Enabled)
        {
            AcceptablePolicyErrors = tls.AcceptablePolicyErrors,
            CertPassphrase = tls.CertPassphrase,
            Certs = tls.Certs,
            CertificateSelectionCallback = tls.CertificateSelectionCallback,
            CertificateValidationCallback = tls.CertificateValidationCallback,
            CheckCertificateRevocation = tls.CheckCertificateRevocation,
            ClientCertificateContext = tls.ClientCertificateContext,
            Version = tls.Version,
        };
        return new(host.IdnHost, host.Port < 0 ? factory.Port : host.Port, own, factory.MaxInboundMessageBodySize);
    }
}
