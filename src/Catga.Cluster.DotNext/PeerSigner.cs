using System.Security.Cryptography;

namespace Catga.Cluster.DotNext;

/// <summary>Signs the requests that this node sends to the others.</summary>
internal sealed class PeerSigner(PeerSignatureService signature) : DelegatingHandler
{
    /// <summary>The default name of DotNext's HTTP client.</summary>
    public const string ClientName = "raftClient";

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        byte[] body = [];
        if (request.Content is { } content)
        {
            // Buffer the body to sign it. DotNext would otherwise stream the entries.
            await content.LoadIntoBufferAsync(cancellationToken).ConfigureAwait(false);
            body = await content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
        }

        request.Headers.Add(PeerSignatureService.Header, signature.Sign(new PeerRequest(
            request.Method.Method,
            request.RequestUri!.AbsolutePath,
            request.Headers.Concat(request.Content?.Headers.AsEnumerable() ?? [])
                .Select(header => (header.Key, string.Join(',', header.Value))),
            SHA256.HashData(body))));
        return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
    }
}
