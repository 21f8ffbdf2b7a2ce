using System.Net;
using System.Text;
using System.Text.Json;
using Catga.Service.Tests.Shop;
using Catga.TestKit.Waiting;
using ExportContext = Catga.Service.Tests.OneCall.BackgroundEndpointTests.ExportContext;

namespace Catga.Service.Tests.OneCall;

/// <summary>Creates services with background endpoints, and reads their JSON as a client does.</summary>
internal static class BackgroundEndpointTestApplication
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    internal static TestService Create(
        Action<DbContextOptionsBuilder> database, Action<IServiceCollection> register, Action<WebApplication> map, params string[] settings) =>
        new(settings)
        {
            Register = services =>
            {
                register(services.AddDbContext<ExportContext>(database));
                services.WithDatabase<ExportContext>();
            },
            Prepare = static services => services.Get<ExportContext>().Database.EnsureCreatedAsync(TestToken),
            Map = map,
        };

    internal static async Task<Reply> PostAsync(this TestService web, string path, string json, string? key = null)
    {
        using StringContent content = new(json, Encoding.UTF8, "application/json");
        return await web.PostAsync(path, content, key);
    }

    internal static async Task<Reply> PostAsync(this TestService web, string path, HttpContent content, string? key = null)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, path) { Content = content };
        if (key is not null)
            request.Headers.Add("Idempotency-Key", key);
        using HttpResponseMessage response = await web.Http.SendAsync(request, TestToken);
        return new(response.StatusCode, await response.Content.ReadAsStringAsync(TestToken), response.Headers.Location);
    }

    internal static async Task<JsonElement> ReadStatusAsync(this TestService web, Reply accepted)
    {
        Assert.Equal(HttpStatusCode.Accepted, accepted.Status);
        return JsonElement.Parse(await web.Http.GetStringAsync(accepted.Location, TestToken));
    }

    internal static async Task<JsonElement> WaitForEndAsync(this TestService web, Reply accepted)
    {
        await Poll.UntilAsync("the end", async () => (await web.ReadStatusAsync(accepted)).Text("state") is not ("waiting" or "running"));
        return await web.ReadStatusAsync(accepted);
    }

    internal static string? Text(this JsonElement json, string name) => json.GetProperty(name).GetString();

    internal static string Raw(this JsonElement json, string name) => json.GetProperty(name).GetRawText();

    internal static int CountWarnings(this TestService web, string code) => web.Warnings.Split($"{code}: ").Length - 1;
}

internal sealed record Reply(HttpStatusCode Status, string Body, Uri? Location)
{
    internal JsonElement Json => JsonElement.Parse(Body);

    internal Guid RunId => Guid.Parse(Location!.OriginalString.Split('/')[^1]);
}
