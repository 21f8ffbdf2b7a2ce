using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Cluster.Database.Etcd;

/// <summary>Calls etcd through its JSON gateway, which also works through HTTP/1.1 proxies.</summary>
internal sealed class JsonProtocol : IEtcdProtocol
{
    private const int MaxReasonLength = 500;

    public async Task<string> AuthenticateAsync(EtcdCall call, string user, string password) => (await AskAsync(
        call, "v3/auth/authenticate", new Login(user, password), EtcdJson.Default.Login, EtcdJson.Default.LoginReply)
        .ConfigureAwait(false)).Token;

    public Task<RangeReply> ReadAsync(EtcdCall call, RangeRequest range) =>
        AskAsync(call, "v3/kv/range", range, EtcdJson.Default.RangeRequest, EtcdJson.Default.RangeReply);

    public Task<TransactionReply> ChangeAsync(EtcdCall call, byte[] key, long revision, byte[]? value)
    {
        Operation change = value is null ? new() { Delete = new(key) } : new() { Put = new(key, value) };
        return AskAsync(
            call, "v3/kv/txn", new TransactionRequest([new Comparison(key, revision)], [change]),
            EtcdJson.Default.TransactionRequest, EtcdJson.Default.TransactionReply);
    }

    private static async Task<TReply> AskAsync<TRequest, TReply>(
        EtcdCall call, string path, TRequest content, JsonTypeInfo<TRequest> type, JsonTypeInfo<TReply> replyType)
    {
        using HttpRequestMessage request =
            new(HttpMethod.Post, new Uri(call.Member, path)) { Content = JsonContent.Create(content, type) };
        if (call.Token is { Length: > 0 })
            request.Headers.TryAddWithoutValidation("Authorization", call.Token);

        using HttpResponseMessage response = await call.Client.SendAsync(request, call.Cancelled).ConfigureAwait(false);
        if (response.IsSuccessStatusCode)
            return (await response.Content.ReadFromJsonAsync(replyType, call.Cancelled).ConfigureAwait(false))!;

        string text = await response.Content.ReadAsStringAsync(call.Cancelled).ConfigureAwait(false);
        throw ReadRefusal((int)response.StatusCode, text.Trim());
    }

    private static EtcdException ReadRefusal(int status, string text)
    {
        try
        {
            if (JsonSerializer.Deserialize(text, EtcdJson.Default.EtcdErrorReply) is { Message: { } message } refusal)
                return new(refusal.Code, message);
        }
        catch (JsonException)
        {
            // Proxies and etcd's certificate check respond with plain text.
        }

        string advice = text.Contains("CommonName", StringComparison.Ordinal)
            ? ". Set the certificate in Cluster:Etcd:CertificateFile, not in the HTTP client's handler"
            : "";
        return new(0, $"HTTP {status}: {text[..int.Min(text.Length, MaxReasonLength)]}{advice}");
    }
}

internal sealed record Login(string Name, string Password);

internal sealed record LoginReply(string Token);

internal sealed record EtcdErrorReply(int Code, string? Message);

internal sealed record Comparison(byte[] Key, long ModRevision, string Target = "MOD", string Result = "EQUAL");

internal sealed record PutRequest(byte[] Key, byte[] Value);

internal sealed record DeleteRequest(byte[] Key);

internal sealed record Operation
{
    [JsonPropertyName("request_put")]
    public PutRequest? Put { get; init; }

    [JsonPropertyName("request_delete_range")]
    public DeleteRequest? Delete { get; init; }
}

internal sealed record TransactionRequest(Comparison[] Compare, Operation[] Success);

// Etcd writes 64-bit numbers as strings, and omits values that are zero, false or empty.
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    NumberHandling = JsonNumberHandling.AllowReadingFromString,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(Login))]
[JsonSerializable(typeof(LoginReply))]
[JsonSerializable(typeof(EtcdErrorReply))]
[JsonSerializable(typeof(RangeRequest))]
[JsonSerializable(typeof(RangeReply))]
[JsonSerializable(typeof(TransactionRequest))]
[JsonSerializable(typeof(TransactionReply))]
internal sealed partial class EtcdJson : JsonSerializerContext;
