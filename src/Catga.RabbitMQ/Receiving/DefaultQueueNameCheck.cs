using Catga.Messaging;
using Catga.Startup;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Reports a queue that is named after the application, because another service can have that name.</summary>
/// <remarks>The broker cannot tell a second service from a replica. Only the records in a database can.</remarks>
internal sealed class DefaultQueueNameCheck(
    IMessageReceiver receiver, IOptions<RabbitMqOptions> options, IHostEnvironment environment,
    ISharedServiceMetadataStore? records = null) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (records is null && options.Value.Queue is null && receiver.Messages.Count > 0)
        {
            report.Add(
                WarningCode.DefaultQueueName,
                "The RabbitMQ queue has no name in the settings. If another service is also named "
                + $"{environment.ApplicationName}, the two share a queue, and each gets only some of the messages. Set "
                + "Catga:RabbitMq:Queue to a name that only this service uses. If the service has run before, keep "
                + "the name of its existing queue.");
        }

        return default;
    }
}
