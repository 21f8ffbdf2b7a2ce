using Catga.Cluster;
using Google.Protobuf;
using Grpc.Core;

namespace GrpcForwarding;

/// <summary>The receiving side. Catga rejects messages that are not signed with the cluster secret.</summary>
internal sealed class CommandService(IForwardingProtocol protocol) : Commands.CommandsBase
{
    public override async Task<Envelope> Forward(Envelope request, ServerCallContext context)
    {
        ReadOnlyMemory<byte> reply = await protocol.ReceiveAsync(request.Content.Memory, context.CancellationToken);
        return new Envelope { Content = ByteString.CopyFrom(reply.Span) };
    }
}
