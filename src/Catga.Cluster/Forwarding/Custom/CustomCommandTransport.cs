using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Catga.Background;
using Catga.Cluster.Forwarding.Sending;

namespace Catga.Cluster.Forwarding.Custom;

/// <summary>Sends commands through the transport of a custom forwarder.</summary>
/// <param name="transport">Sends one message.</param>
/// <param name="numbers">The process ID of each node that responded to the most recent message sent to it.</param>
/// <param name="signer">Signs the messages.</param>
/// <param name="clock">Measures the timeout.</param>
internal sealed class CustomCommandTransport(
    ForwardingCall transport, ConcurrentDictionary<string, string> numbers, RequestSigner signer, TimeProvider clock)
    : ICommandTransport
{
    public async Task<ForwardedCommandResponse> SendAsync(
        string endpoint, ForwardedCommand command, TimeSpan limit, CancellationToken cancellationToken)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(command, ForwardingJson.Default.ForwardedCommand);
        using TimeLimit timeout = new(limit, clock, cancellationToken);
        string? number = numbers.GetValueOrDefault(endpoint);
        try
        {
            while (true)
            {
                // A node receives no command until it has proved that it belongs to the cluster.
                byte[] body = number is null ? [] : json;
                string header = signer.SignRequest(number ?? RequestSigner.AnyRecipient, body);
                CatgaResult<ReadOnlyMemory<byte>> reply =
                    await transport(endpoint, CustomForwarderMessageCodec.WriteRequest(header, body), timeout.Token)
                        .WaitAsync(timeout.Token).ConfigureAwait(false);
                if (!reply.IsSuccess)
                    return Fail($"cannot be reached: {reply.Error.Message}", mayHaveRun: false);

                switch (CustomForwarderMessageCodec.ReadReply(signer, header, reply.Value))
                {
                    case (ReplyKind.Number, var content):
                        numbers[endpoint] = number = Encoding.ASCII.GetString(content.Span);
                        break;
                    case (ReplyKind.Answer, var content):
                        return JsonSerializer.Deserialize(
                            content.Span, ForwardingJson.Default.ForwardedCommandResponse)!;
                    default:
                        return Fail(
                            "did not authenticate as a node of this cluster. Check that both nodes have the same "
                            + "Cluster:Secret",
                            mayHaveRun: number is not null);
                }
            }
        }
        catch (Exception failure)
        {
            return Fail(
                timeout.Token.IsCancellationRequested ? "did not respond in time" : $"failed: {failure.Message}",
                mayHaveRun: number is not null);
        }

        ForwardedCommandResponse Fail(string reason, bool mayHaveRun)
        {
            numbers.TryRemove(endpoint, out _);
            return ForwardedCommandResponse.Missing(
                command, $"{endpoint} {reason.TrimEnd('.')}.", mayHaveRun, timeout.Token.IsCancellationRequested);
        }
    }
}
