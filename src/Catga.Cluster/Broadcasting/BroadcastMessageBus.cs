using System.Collections.Concurrent;
using System.Text.Json;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Sending;
using Catga.Messaging;

namespace Catga.Cluster.Broadcasting;

/// <summary>
/// A message bus that calls the notification handlers of every node. It waits for the handlers on this node and on
/// every member that is connected to it.
/// </summary>
/// <remarks>
/// Nodes that are not connected are skipped. If a handler fails, the message is published again. The bus remembers
/// which nodes have handled it, and sends it only to the others. The next leader does not know this and starts with all
/// nodes.
/// </remarks>
internal sealed class BroadcastMessageBus(
    LocalMessageBus local,
    NodeSender nodes,
    IClusterCoordinator coordinator,
    IMessageRegistry registry,
    IOptions<BroadcastOptions> options,
    ILogger<BroadcastMessageBus> logger)
    : IMessageBus
{
    private const string ThisNode = "";
    private const int MaxCached = 10_000;

    private readonly ConcurrentDictionary<Guid, ConcurrentDictionary<string, bool>> _nodesByMessage = new();

    public async ValueTask PublishAsync(MessageEnvelope envelope, CancellationToken cancellationToken = default)
    {
        // Clearing drops messages that the relay has abandoned. At worst, a node receives a message twice.
        if (_nodesByMessage.Count > MaxCached)
            _nodesByMessage.Clear();
        ConcurrentDictionary<string, bool> handled = _nodesByMessage.GetOrAdd(envelope.Id, static _ => new());
        ForwardedCommand command = new()
        {
            CommandId = Guid.CreateVersion7(), // A new ID keeps a node from returning a cached failure.
            Message = registry.GetName(typeof(DeliverMessage)),
            Body = JsonSerializer.SerializeToUtf8Bytes(
                new DeliverMessage(envelope), BroadcastJson.Default.DeliverMessage),
            Timeout = options.Value.Timeout,
            TraceParent = envelope.TraceParent,
            TraceState = envelope.TraceState,
        };
        Task<string?>[] deliveries =
        [
            DeliverHereAsync(envelope, handled, cancellationToken),
            .. coordinator.Members
                .Where(member => member.NodeId != coordinator.NodeId && !handled.ContainsKey(member.Endpoint))
                .Select(member => DeliverAsync(envelope, command, member, handled, cancellationToken)),
        ];
        string?[] failures = [.. (await Task.WhenAll(deliveries).ConfigureAwait(false)).OfType<string>()];
        if (failures.Length > 0)
            throw new IncompleteBroadcastException(string.Join(" ", failures));
        _nodesByMessage.TryRemove(envelope.Id, out _);
    }

    private async Task<string?> DeliverHereAsync(
        MessageEnvelope envelope, ConcurrentDictionary<string, bool> handled, CancellationToken cancellationToken)
    {
        if (handled.ContainsKey(ThisNode))
            return null;

        try
        {
            await local.Bus.PublishAsync(envelope, cancellationToken).ConfigureAwait(false);
            handled[ThisNode] = true;
            return null;
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // Reported together with the failures of the other nodes.
            return $"This node: {failure}";
        }
    }

    private async Task<string?> DeliverAsync(
        MessageEnvelope envelope,
        ForwardedCommand command,
        ClusterMember member,
        ConcurrentDictionary<string, bool> handled,
        CancellationToken cancellationToken)
    {
        string endpoint = member.Endpoint;
        string reason = "This node is not connected to it.";
        if (nodes.IsConnected(endpoint))
        {
            ForwardedCommandResponse answer =
                await nodes.SendAsync(member, command, cancellationToken).ConfigureAwait(false);
            if (answer.Outcome == ForwardedOutcome.Succeeded)
            {
                handled[endpoint] = true;
                return null;
            }

            reason = answer.Error!.Message;
            if (nodes.IsConnected(endpoint))
                return $"{endpoint}: {reason}";
        }

        BroadcastLog.LeftOut(logger, envelope.Name, envelope.Id, endpoint, reason);
        return null;
    }
}

/// <summary>A connected node did not handle a message, which must be republished. Names the nodes and causes.</summary>
internal sealed class IncompleteBroadcastException(string message) : Exception(message);

/// <summary>Event IDs 3500 to 3599.</summary>
internal static partial class BroadcastLog
{
    [LoggerMessage(EventId = 3502, Level = LogLevel.Information,
        Message = "{Message} {Id} was not delivered to {Node}, because that node is not connected: {Reason}")]
    internal static partial void LeftOut(ILogger logger, string message, Guid id, string node, string reason);
}
