using System.Net;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Reaches nodes whose server supports only HTTP/2, as in the gRPC project template.</summary>
internal static class Http2Fallback
{
    /// <summary>Sends a request, and sends it again with HTTP/2 if the server seems to reject HTTP/1.1.</summary>
    /// <param name="node">The address of the node.</param>
    /// <param name="send">Sends the request, which must be safe to repeat. The argument is true for HTTP/2.</param>
    /// <param name="isAccepted">Whether the response to the second request comes from a node.</param>
    /// <returns>The second response if it is accepted. Otherwise, the first response or failure.</returns>
    public static async Task<HttpResponseMessage> SendAsync(
        Uri node, Func<bool, Task<HttpResponseMessage>> send, Func<HttpResponseMessage, bool> isAccepted)
    {
        HttpResponseMessage first;
        try
        {
            first = await send(false).ConfigureAwait(false);
        }
        catch (HttpRequestException failure) when (node.Scheme == Uri.UriSchemeHttps
            && failure.HttpRequestError is HttpRequestError.ResponseEnded or HttpRequestError.Unknown)
        {
            // With TLS, such a server closes the connection without a response.
            if (await TryHttp2Async(send, isAccepted).ConfigureAwait(false) is { } accepted)
                return accepted;
            throw;
        }

        if (first.StatusCode != HttpStatusCode.BadRequest
            || await TryHttp2Async(send, isAccepted).ConfigureAwait(false) is not { } second)
        {
            return first;
        }

        first.Dispose();
        return second;
    }

    /// <summary>Lets a request use HTTP/2, also without TLS.</summary>
    public static void UseHttp2(this HttpRequestMessage request) =>
        (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);

    private static async Task<HttpResponseMessage?> TryHttp2Async(
        Func<bool, Task<HttpResponseMessage>> send, Func<HttpResponseMessage, bool> isAccepted)
    {
        try
        {
            HttpResponseMessage response = await send(true).ConfigureAwait(false);
            if (isAccepted(response))
                return response;
            response.Dispose();
        }
        catch (HttpRequestException)
        {
            // The protocol was not the cause, so the caller reports the first failure.
        }

        return null;
    }
}
