using RabbitMQ.Client;

namespace Catga.RabbitMQ.Connections;

/// <summary>Creates the settings of a connection.</summary>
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

    internal static ConnectionFactory Create(RabbitMqOptions options, string applicationName)
    {
        ConnectionFactory factory = new()
        {
            Uri = options.Broker,
            ClientProvidedName = applicationName,
            AutomaticRecoveryEnabled = false,
            TopologyRecoveryEnabled = false,
        };

        // The certificate must be for the host that the application chooses, unless it expects another name.
        factory.Ssl.ServerName = "";
        options.ConfigureConnection?.Invoke(factory);
        if (string.IsNullOrEmpty(factory.Ssl.ServerName))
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
