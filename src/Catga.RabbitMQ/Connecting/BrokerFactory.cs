using System.Net.Security;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Connecting;

/// <summary>Creates the settings of a connection.</summary>
/// <remarks>
/// Whenever the client gets an address with <c>amqps</c>, it decides to accept a certificate for any name. Everybody
/// with a trusted certificate could then receive the password, so only the application may decide that.
/// </remarks>
internal static class BrokerFactory
{
    /// <summary>Opens a connection to the broker, or to any of its hosts that answers.</summary>
    internal static Task<IConnection> ConnectAsync(
        RabbitMqOptions options, string applicationName, CancellationToken cancellationToken)
    {
        ConnectionFactory factory = Create(options, applicationName);
        return options.Hosts.Count == 0
            ? factory.CreateConnectionAsync(cancellationToken)
            : factory.CreateConnectionAsync(
                [.. options.Hosts.Select(host => CreateEndpoint(factory, ReadHost(host)!))], cancellationToken);
    }

    /// <summary>Reads a host with or without a port; null if the text is something else.</summary>
    internal static Uri? ReadHost(string text) =>
        !text.Any("/@,;?# ".Contains) && Uri.TryCreate($"amqp://{text}", UriKind.Absolute, out Uri? host)
        && host.Host.Length > 0
            ? host
            : null;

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

        // These copies show afterwards what the application has assigned, even if the text is the same.
        string host = factory.HostName = new(factory.HostName);
        string serverName = factory.Ssl.ServerName = new(host);
        options.ConfigureConnection?.Invoke(factory);

        // Another address gives both properties the same new object.
        if (!ReferenceEquals(factory.HostName, host) && ReferenceEquals(factory.HostName, factory.Ssl.ServerName))
            factory.Ssl.AcceptablePolicyErrors &= ~SslPolicyErrors.RemoteCertificateNameMismatch;
        if (ReferenceEquals(factory.Ssl.ServerName, serverName))
            factory.Ssl.ServerName = factory.HostName;
        return factory;
    }

    // Each host needs a certificate for its own name, unless the application expects one name of all.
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
