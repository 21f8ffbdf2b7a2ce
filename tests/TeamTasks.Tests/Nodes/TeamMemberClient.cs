using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace TeamTasks.Tests.Nodes;

/// <summary>A member of the team, with a browser that sends the login cookie to every node.</summary>
internal sealed class TeamMemberClient : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Patience };

    public string Email { get; } = $"{Guid.NewGuid():N}@example.com";

    /// <summary>Registers a new member and logs in.</summary>
    public static async Task<TeamMemberClient> JoinAsync(TeamTasksNode node)
    {
        TeamMemberClient member = new();
        string account = $$"""{"email":"{{member.Email}}","password":"Secret-4-tests"}""";
        Assert.Equal(new Reply(HttpStatusCode.OK, ""), await member.PostAsync(node, "/register", account));
        Assert.Equal(new Reply(HttpStatusCode.OK, ""), await member.PostAsync(node, "/login?useCookies=true", account));
        return member;
    }

    public Task<Reply> GetAsync(TeamTasksNode node, string path) => SendAsync(HttpMethod.Get, node, path);

    public Task<Reply> PostAsync(TeamTasksNode node, string path, string body = "{}", string? key = null) =>
        SendAsync(HttpMethod.Post, node, path, body, key);

    /// <summary>Adds a task.</summary>
    /// <param name="node">The node that gets the request.</param>
    /// <param name="title">The title of the task.</param>
    /// <param name="key">The header <c>Idempotency-Key</c>; null for none.</param>
    public Task<Reply> AddAsync(TeamTasksNode node, string title, string? key = null) =>
        PostAsync(node, "/tasks", JsonSerializer.Serialize(new { title }), key);

    public async Task<Reply> SendAsync(
        HttpMethod method, TeamTasksNode node, string path, string? body = null, string? key = null)
    {
        using HttpRequestMessage request = new(method, new Uri(node.Address, path));
        if (body is not null)
            request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        if (key is not null)
            request.Headers.Add("Idempotency-Key", key);
        using HttpResponseMessage response = await _http.SendAsync(request, TestContext.Current.CancellationToken);
        return await Reply.ReadAsync(response);
    }

    public void Dispose() => _http.Dispose();
}

/// <summary>The response to a request, without its trace id.</summary>
internal sealed partial record Reply(HttpStatusCode Status, string Body)
{
    /// <summary>
    /// The id of the task in the body. It is not public, because printing an error response would then fail.
    /// </summary>
    internal Guid Id => JsonElement.Parse(Body).GetProperty("id").GetGuid();

    public static async Task<Reply> ReadAsync(HttpResponseMessage response)
    {
        string body = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        return new(response.StatusCode, Trace.Replace(body, ""));
    }

    [GeneratedRegex(""","traceId":"[^"]*""" + "\"", RegexOptions.None, 1000)]
    private static partial Regex Trace { get; }
}
