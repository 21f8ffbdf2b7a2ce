using System.Text;
using System.Text.Json;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Receiving;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Tests.Fakes;

/// <summary>Sends raw requests to a node, either valid ones or ones that no real node would send.</summary>
internal sealed class RawNodeRequestSender(HttpNodeWithFakeRaft node, string secret = HttpNodeWithFakeRaft.Secret) : IDisposable
{
    private readonly HttpClient _http = new();

    internal RequestSigner Proof { get; } = new(secret);

    internal static ForwardedCommand Command(string json = /*lang=json,strict*/ """{"item":"tea"}""") => new()
    {
        CommandId = Guid.NewGuid(),
        Message = typeof(PlaceOrder).FullName!,
        Body = Encoding.UTF8.GetBytes(json),
        Timeout = TimeSpan.FromSeconds(30),
    };

    internal static byte[] Write(params ForwardedCommand[] commands) =>
        JsonSerializer.SerializeToUtf8Bytes(commands, ForwardingJson.Default.ForwardedCommandArray);

    /// <summary>Sends a body with any header, or with none.</summary>
    internal async Task<HttpResponseMessage> PostAsync(byte[] body, string? header)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, node.Endpoint + CommandEndpoint.Path)
        {
            Content = new ByteArrayContent(body),
        };
        if (header is not null)
            request.Headers.TryAddWithoutValidation(RequestSigner.Header, header);
        return await _http.SendAsync(
            request, HttpCompletionOption.ResponseHeadersRead, TestContext.Current.CancellationToken);
    }

    /// <summary>Sends commands with a valid signature.</summary>
    /// <returns>The lines of the response, as they arrive.</returns>
    internal async IAsyncEnumerable<ForwardedCommandResponse> AskAsync(params ForwardedCommand[] commands)
    {
        byte[] body = Write(commands);
        string header = Proof.SignRequest(node.Number, body);
        using HttpResponseMessage response = await PostAsync(body, header);
        Assert.True(response.IsSuccessStatusCode, response.ToString());
        using StreamReader lines = new(await response.Content.ReadAsStreamAsync());
        while (await lines.ReadLineAsync().InTimeAsync() is { } line)
        {
            string json = line[(RequestSigner.Length + 1)..];
            Assert.Equal(
                Proof.SignResponse(header[^RequestSigner.Length..], Encoding.UTF8.GetBytes(json)), line[..RequestSigner.Length]);
            yield return JsonSerializer.Deserialize(json, ForwardingJson.Default.ForwardedCommandResponse)!;
        }
    }

    /// <summary>Sends one command with a valid signature.</summary>
    internal async Task<ForwardedCommandResponse> AskOneAsync(ForwardedCommand command) =>
        Assert.Single(await AskAsync(command).ToArrayAsync());

    public void Dispose() => _http.Dispose();
}
