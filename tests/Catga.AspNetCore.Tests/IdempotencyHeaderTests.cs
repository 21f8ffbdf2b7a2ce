using System.Net.Sockets;
using System.Text;
using Catga.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.AspNetCore.Tests;

public sealed class IdempotencyHeaderTests
{
    [Theory]
    [InlineData("utf-8", "/keyed")]
    [InlineData("iso-8859-1", "/keyed")]
    [InlineData("utf-8", "/keys")]
    [InlineData("iso-8859-1", "/keys")]
    public async Task A_key_with_a_letter_outside_ascii_is_refused_with_the_reason(string encoding, string path)
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(app =>
        {
            app.MapPost<AddKeyed>("/keyed");
            app.MapPost("/keys", (IdempotencyKey key) => key);
        });

        string answer = await SendAsync(server.Client.BaseAddress!, Encoding.GetEncoding(encoding), path);

        Assert.StartsWith("HTTP/1.1 400", answer, StringComparison.Ordinal);
        Assert.Contains("Idempotency-Key must appear once, have 1 to 255 ASCII characters", answer);
    }

    [Fact]
    public async Task The_header_can_have_another_name()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(
            app => app.MapPost<AddKeyed>("/keyed"),
            services => services.Configure<CatgaHttpOptions>(options => options.IdempotencyHeader = "x-requestid"));
        Guid key = Guid.NewGuid();

        Answer taken = await server.SendAsync(
            "POST", "/keyed", """{"name":"tea"}""", ("x-requestid", key.ToString()), ("Idempotency-Key", "other"));
        Answer refused = await server.SendAsync(
            "POST", "/keyed", """{"name":"tea"}""", ("x-requestid", Guid.Empty.ToString()));

        Assert.Equal($"tea True {key}", taken.Json.GetString());
        Assert.Equal(["x-requestid"], refused.Refused);
    }

    // HttpClient does not send such headers, but other clients do.
    private static async Task<string> SendAsync(Uri server, Encoding encoding, string path)
    {
        using TcpClient client = new();
        await client.ConnectAsync(server.Host, server.Port, TestContext.Current.CancellationToken);
        await using NetworkStream stream = client.GetStream();
        string request = $"POST {path} HTTP/1.1\r\nHost: {server.Authority}\r\nIdempotency-Key: Größe\r\n"
            + "Content-Type: application/json\r\nContent-Length: 14\r\nConnection: close\r\n\r\n{\"name\":\"tea\"}";
        await stream.WriteAsync(encoding.GetBytes(request), TestContext.Current.CancellationToken);
        using StreamReader reader = new(stream);
        return await reader.ReadToEndAsync(TestContext.Current.CancellationToken);
    }
}
