using System.Net.Http.Headers;
using System.Security.Claims;
using System.Text.Json;
using Catga.Forward.Load.Node;

namespace Catga.Forward.Load.Loads;

/// <summary>The ways to send a request to the leader. Each returns whether it got a response.</summary>
internal sealed class LoadTargets(ISender sender, IHttpContextAccessor requests) : IDisposable
{
    public const string Bare = "bare";
    public const string Typed = "typed";
    public const string Forward = "forward";
    public const string User = "user";
    public const string Owner = "owner";
    public const string PostedWrite = "posted-write";
    public const string Write = "write";

    private static readonly MediaTypeHeaderValue Json = new("application/json");

    private readonly HttpClient _http = new();
    private int _written;
    private readonly byte[] _body =
        JsonSerializer.SerializeToUtf8Bytes(NoOpCommand.Example, NodeJson.Default.NoOpCommand);

    public static IReadOnlyList<string> All { get; } = [Bare, Typed, Forward, User, Owner, PostedWrite, Write];

    public Func<CancellationToken, ValueTask<bool>> Find(string target, Uri leader) => target switch
    {
        Bare => cancellationToken => PostBytesAsync(new Uri(leader, NodePaths.Bare), cancellationToken),
        Typed => cancellationToken => PostTypedAsync(new Uri(leader, NodePaths.Typed), cancellationToken),
        Forward => SendAsync,
        User => SignIn(),
        Owner => SendToOwnerAsync,
        PostedWrite => cancellationToken => PostWriteAsync(new Uri(leader, NodePaths.Write), cancellationToken),
        Write => WriteAsync,
        _ => throw new ArgumentOutOfRangeException(nameof(target), target, "No such target."),
    };

    public void Dispose() => _http.Dispose();

    // The commands are sent within the HTTP request that has started the load.
    private Func<CancellationToken, ValueTask<bool>> SignIn()
    {
        Claim[] claims = [new(ClaimTypes.NameIdentifier, "42"), new(ClaimTypes.Name, "Ann"), new(ClaimTypes.Role, "a")];
        requests.HttpContext!.User = new(new ClaimsIdentity(claims, "Cookies"));
        return SendAsync;
    }

    private async ValueTask<bool> PostBytesAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        using ByteArrayContent content = new(_body);
        content.Headers.ContentType = Json;
        using HttpResponseMessage response = await _http.PostAsync(endpoint, content, cancellationToken);
        byte[] answer = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        return response.IsSuccessStatusCode && answer.Length > 0;
    }

    private async ValueTask<bool> PostTypedAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await _http.PostAsJsonAsync(
            endpoint, NoOpCommand.Example, NodeJson.Default.NoOpCommand, cancellationToken);
        return await response.Content.ReadFromJsonAsync(NodeJson.Default.CommandResponse, cancellationToken)
            is { IsDone: true };
    }

    private async ValueTask<bool> PostWriteAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await _http.PostAsJsonAsync(
            endpoint, NextWrite(), NodeJson.Default.WriteNumber, cancellationToken);
        return response.IsSuccessStatusCode
            && await response.Content.ReadFromJsonAsync(NodeJson.Default.CommandResponse, cancellationToken)
                is { IsDone: true };
    }

    private async ValueTask<bool> SendAsync(CancellationToken cancellationToken)
    {
        CatgaResult<CommandResponse> result = await sender.SendAsync(NoOpCommand.Example, cancellationToken);
        return result.IsSuccess;
    }

    private async ValueTask<bool> SendToOwnerAsync(CancellationToken cancellationToken) =>
        (await sender.SendAsync(NoOpOwnerCommand.Example, cancellationToken)).IsSuccess;

    private async ValueTask<bool> WriteAsync(CancellationToken cancellationToken) =>
        (await sender.SendAsync(NextWrite(), cancellationToken)).IsSuccess;

    private WriteNumber NextWrite() => new($"key {Interlocked.Increment(ref _written) % 10_000}", 42);
}
