using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace Catga.AspNetCore.Tests.Guide;

/// <summary>Sends the requests in the table of docs/guides/http.md, and compares what arrives with the table.</summary>
public sealed partial class DocumentedBindingExampleTests(DocumentedBindingExampleTests.Endpoints endpoints)
    : IClassFixture<DocumentedBindingExampleTests.Endpoints>
{
    private static readonly Dictionary<string, Action<IEndpointRouteBuilder>> Mappings = new(StringComparer.Ordinal)
    {
        ["""MapGet<FindItems>("/items")"""] = app => app.MapGet<FindItems>("/items"),
        ["""MapGroup("/shops/{shop}").MapPost<AddToShop>("/items")"""] =
            app => app.MapGroup("/shops/{shop}").MapPost<AddToShop>("/items"),
        ["""MapPut<EditItem>("/items/{id}")"""] = app => app.MapPut<EditItem>("/items/{id}"),
        ["""MapPut<MoveItem>("/items/{id}/place")"""] = app => app.MapPut<MoveItem>("/items/{id}/place"),
        ["""MapPost<SendItem>("/sent")"""] = app => app.MapPost<SendItem>("/sent"),
        ["""MapPost<AddPhoto>("/items/{id}/photos")"""] =
            app => app.MapPost<AddPhoto>("/items/{id}/photos").DisableAntiforgery(),
    };

    public static TheoryData<string, string, string> Rows
    {
        get
        {
            string directory = AppContext.BaseDirectory;
            while (!Directory.Exists(Path.Combine(directory, "docs", "guides")))
                directory = Path.GetDirectoryName(directory)!;
            TheoryData<string, string, string> rows = [];
            foreach (string line in File.ReadLines(Path.Combine(directory, "docs", "guides", "http.md"))
                .SkipWhile(line => !line.StartsWith("| Place |", StringComparison.Ordinal))
                .Skip(2)
                .TakeWhile(line => line.StartsWith('|')))
            {
                string[] cells = line.Split('|', StringSplitOptions.TrimEntries);
                rows.Add(cells[2].Trim('`'), cells[3], cells[4].Trim('`'));
            }

            return rows;
        }
    }

    [Fact]
    public void The_table_shows_every_endpoint() =>
        Assert.Equal(Mappings.Keys.Order(), Rows.Select(row => row.Data.Item1).Distinct().Order());

    [Theory, MemberData(nameof(Rows))]
    public async Task Each_request_in_the_guide_is_bound_as_its_table_row_says(string endpoint, string sent, string expected)
    {
        Assert.Contains(endpoint, Mappings.Keys);
        string[] parts = [.. Code.Matches(sent).Select(part => part.Groups["text"].Value)];
        string[] target = parts[0].Split(' ');
        using HttpRequestMessage request = new(new HttpMethod(target[0]), target[1]);
        foreach (string part in parts.Skip(1))
            Add(part, request);

        using HttpResponseMessage response =
            await endpoints.Server.Client.SendAsync(request, TestContext.Current.CancellationToken);

        string arrived = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.True(response.StatusCode == HttpStatusCode.OK, arrived);
        Assert.True(JsonElement.DeepEquals(JsonElement.Parse(expected), JsonElement.Parse(arrived)), arrived);
    }

    [GeneratedRegex("`(?<text>[^`]+)`", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Code { get; }

    /// <summary>Adds JSON, a header such as <c>X-Customer: Ann</c>, or a form in the notation of curl.</summary>
    private static void Add(string part, HttpRequestMessage request)
    {
        if (part.StartsWith('{'))
        {
            request.Content = new StringContent(part, Encoding.UTF8, "application/json");
        }
        else if (part.Split(": ") is [var header, var value])
        {
            request.Headers.Add(header, value);
        }
        else
        {
            MultipartFormDataContent form = [];
            foreach (string[] field in part.Split('&').Select(field => field.Split('=')))
            {
                if (field[1].StartsWith('@'))
                    form.Add(new ByteArrayContent([1]), field[0], field[1][1..]);
                else
                    form.Add(new StringContent(field[1]), field[0]);
            }

            request.Content = form;
        }
    }

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Server = await KestrelTestApplication.StartAsync(app =>
        {
            foreach (Action<IEndpointRouteBuilder> map in Mappings.Values)
                map(app);
        });

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
