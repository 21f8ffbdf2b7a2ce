using System.Text;

namespace Catga.Cluster.Forwarding.Custom;

/// <summary>Writes and reads the signed messages that a custom forwarder transports.</summary>
/// <remarks>
/// A request consists of the header that <see cref="RequestSigner"/> creates, a line feed, and a
/// <see cref="ForwardedCommand"/> as JSON. A reply consists of its proof, a <see cref="ReplyKind"/>, and the content.
/// </remarks>
internal static class CustomForwarderMessageCodec
{
    public static byte[] WriteRequest(string header, ReadOnlySpan<byte> body) =>
        [.. Encoding.ASCII.GetBytes(header), (byte)'\n', .. body];

    /// <summary>Splits a request. The header of a malformed request is empty.</summary>
    public static (string Header, ReadOnlyMemory<byte> Body) ReadRequest(ReadOnlyMemory<byte> message) =>
        message.Span.IndexOf((byte)'\n') is >= 0 and var end
            ? (Encoding.ASCII.GetString(message.Span[..end]), message[(end + 1)..])
            : ("", message);

    public static byte[] WriteReply(
        RequestSigner signer, SignedRequest request, ReplyKind kind, ReadOnlySpan<byte> content)
    {
        byte[] reply = [.. new byte[RequestSigner.Length], (byte)kind, .. content];
        signer.SignResponse(request, reply.AsSpan(RequestSigner.Length), reply.AsSpan(0, RequestSigner.Length));
        return reply;
    }

    /// <summary>Splits the reply to the request with the given header.</summary>
    /// <returns>Null if no node of this cluster has signed the reply.</returns>
    public static (ReplyKind Kind, ReadOnlyMemory<byte> Content)? ReadReply(
        RequestSigner signer, string header, ReadOnlyMemory<byte> reply) =>
        reply.Length > RequestSigner.Length
        && signer.VerifyResponse(
            header[^RequestSigner.Length..], reply.Span[RequestSigner.Length..], reply.Span[..RequestSigner.Length])
            ? ((ReplyKind)reply.Span[RequestSigner.Length], reply[(RequestSigner.Length + 1)..])
            : null;
}

internal enum ReplyKind
{
    /// <summary>Nothing ran, because the request was for another process. The content is this one's ID.</summary>
    Number = 'n',

    /// <summary>The content is a <see cref="ForwardedCommandResponse"/> as JSON.</summary>
    Answer = 'a',
}
