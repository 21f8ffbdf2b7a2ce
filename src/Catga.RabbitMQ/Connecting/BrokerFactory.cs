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
}
