using System.Collections.Concurrent;
using Catga.Messaging;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Compares the queues of processes. A name that is not chosen until connecting is left empty.</summary>
internal sealed class BusQueueComparer(
    QueueTopology queues,
    IOptions<RabbitMqOptions> options,
    IHostEnvironment environment,
    ISharedServiceMetadataStore? records = null) : IBusQueueIdentity
{
    private readonly ConcurrentDictionary<string, bool> _sharing = new() { [environment.ApplicationName] = true };

    public string Describe(string? queue) => queue ?? options.Value.Queue ?? "";

    public async ValueTask<bool> IsSameAsync(
        string origin, string application, string queue, CancellationToken cancellationToken)
    {
        if (origin != $"queue {(queue.Length > 0 ? queue : queues.Queue)}")
            return false;

        if (queue.Length == 0 && records is not null && !_sharing.ContainsKey(application))
        {
            SharedServiceMetadataEntry[] readers =
                await records.FindAsync(SiblingApplicationBindings.List, queues.Queue, cancellationToken)
                    .ConfigureAwait(false);
            Array.ForEach(readers, reader => _sharing[reader.Application] = true);
        }

        return queue.Length > 0 || _sharing.ContainsKey(application);
    }
}
