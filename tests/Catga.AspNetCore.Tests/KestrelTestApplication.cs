using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.AspNetCore.Tests;

/// <summary>A web application on a real port, with the endpoints that a test needs.</summary>
internal sealed class KestrelTestApplication : IAsyncDisposable
{
    private readonly WebApplication _app;

    private KestrelTestApplication(WebApplication app) => _app = app;

    internal HttpClient Client { get; } = new();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    /// <summary>Starts the application.</summary>
    /// <param name="map">Maps the endpoints.</param>
    /// <param name="configure">Changes the services.</param>
    /// <param name="explainsErrors">Whether the application calls AddCatgaExceptionHandler().</param>
    internal static async Task<KestrelTestApplication> StartAsync(
        Action<IEndpointRouteBuilder> map, Action<IServiceCollection>? configure = null, bool explainsErrors = true)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders().SetMinimumLevel(LogLevel.None);
        builder.Services.AddCatga();
        builder.Services.AddOpenApi();
        if (explainsErrors)
            builder.Services.AddCatgaExceptionHandler();
        configure?.Invoke(builder.Services);

        WebApplication app = builder.Build();
        app.Urls.Add("http://127.0.0.1:0");
        if (explainsErrors)
            app.UseExceptionHandler();
        app.MapOpenApi();
        map(app);
        await app.StartAsync(TestToken);
        KestrelTestApplication server = new(app);
        server.Client.BaseAddress = new Uri(app.Urls.Single());
        return server;
    }

    /// <summary>Sends a request, and returns the status and the body of the response.</summary>
    internal async Task<Answer> SendAsync(
        string method, string path, string? json = null, params (string Name, string Value)[] headers)
    {
        using HttpContent? content = json is null ? null : new StringContent(json, Encoding.UTF8, "application/json");
        return await SendAsync(method, path, content, headers);
    }

    internal async Task<Answer> SendAsync(
        string method, string path, HttpContent? content, params (string Name, string Value)[] headers)
    {
        using HttpRequestMessage request = new(new HttpMethod(method), path) { Content = content };
        foreach ((string name, string value) in headers)
            request.Headers.Add(name, value);
        using HttpResponseMessage response = await Client.SendAsync(request, TestToken);
        return new(
            response.StatusCode, response.Content.Headers.ContentType,
            await response.Content.ReadAsStringAsync(TestToken));
    }

    /// <summary>Gets the description of an endpoint from the real OpenAPI document.</summary>
    internal async Task<OpenApiOperation> DescriptionOfAsync(string method, string path)
    {
        Answer document = await SendAsync("GET", "/openapi/v1.json");
        return new(document.Json, document.Json.GetProperty("paths").GetProperty(path).GetProperty(method));
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _app.DisposeAsync();
    }
}

internal sealed record Answer(HttpStatusCode Status, MediaTypeHeaderValue? Type, string Text)
{
    internal JsonElement Json => JsonSerializer.Deserialize<JsonElement>(Text);

    /// <summary>The names of the fields that were refused.</summary>
    internal string[] Refused =>
        [.. Json.GetProperty("errors").EnumerateObject().Select(each => each.Name)];
}

internal sealed record OpenApiOperation(JsonElement Document, JsonElement Operation)
{
    /// <summary>The parameters, such as "path shop".</summary>
    internal string[] Parameters => Operation.TryGetProperty("parameters", out JsonElement parameters)
        ? [.. parameters.EnumerateArray().Select(each => $"{each.GetProperty("in")} {each.GetProperty("name")}")]
        : [];

    internal string[] Statuses =>
        [.. Operation.GetProperty("responses").EnumerateObject().Select(response => response.Name)];

    /// <summary>The members of the JSON object in the body. The schema of an optional body lists null first.</summary>
    internal string[] BodyMembers =>
    [
        .. (Body.TryGetProperty("oneOf", out JsonElement choices) ? Resolve(choices[1]) : Body)
            .GetProperty("properties").EnumerateObject().Select(each => each.Name),
    ];

    internal JsonElement Body => Resolve(Operation.GetProperty("requestBody").GetProperty("content")
        .GetProperty("application/json").GetProperty("schema"));

    internal JsonElement Response(string status, string type, string schema = "schema") => Resolve(Operation.GetProperty("responses")
        .GetProperty(status).GetProperty("content").GetProperty(type).GetProperty(schema));

    private JsonElement Resolve(JsonElement schema)
    {
        if (!schema.TryGetProperty("$ref", out JsonElement reference))
            return schema;
        string name = reference.GetString()!.Split('/')[^1];
        return Document.GetProperty("components").GetProperty("schemas").GetProperty(name);
    }
}
