using System.Net;
using System.Text.Json;
using Catga.TestKit.Waiting;
using TeamTasks.Application.Tasks;
using TeamTasks.Tests.Nodes;

namespace TeamTasks.Tests.Http;

/// <summary>What users get over HTTP. It must be the same on every node, and with every database.</summary>
public abstract class HttpApiContract
{
    // Each test has a title of its own, because all of them use the same database.
    private readonly string _title = $"Task {Guid.NewGuid()}";

    /// <summary>The node that gets the requests.</summary>
    private protected abstract TeamTasksNode Node { get; }

    [Fact]
    public async Task A_task_shows_who_has_added_it_and_who_has_completed_it()
    {
        using TeamMemberClient ann = await TeamMemberClient.JoinAsync(Node);
        using TeamMemberClient bob = await TeamMemberClient.JoinAsync(Node);

        Reply added = await ann.AddAsync(Node, _title);
        Reply completed = await bob.PostAsync(Node, $"/tasks/{added.Id}/complete");

        Assert.Equal(TaskReply(added.Id, ann, completedBy: null), added);
        Assert.Equal(TaskReply(added.Id, ann, bob), completed);
        Assert.Contains(completed.Body, (await ann.GetAsync(Node, "/tasks")).Body, StringComparison.Ordinal);
        Assert.Equal([$"{ann.Email} added: {_title}", $"{bob.Email} completed: {_title}"], await ActivityAsync(ann, 2));
    }

    [Fact]
    public async Task Somebody_who_has_not_logged_in_gets_401()
    {
        using TeamMemberClient stranger = new();
        Reply refusal = Problem(HttpStatusCode.Unauthorized, "Log in first.");

        Assert.Equal(refusal, await stranger.GetAsync(Node, "/tasks"));
        Assert.Equal(refusal, await stranger.AddAsync(Node, ""));
        Assert.Equal(refusal, await stranger.PostAsync(Node, $"/tasks/{Guid.NewGuid()}/complete"));
        Assert.Equal(refusal, await stranger.SendAsync(HttpMethod.Delete, Node, $"/tasks/{Guid.NewGuid()}"));
        Assert.Equal(refusal, await stranger.GetAsync(Node, "/activity"));
    }

    [Fact]
    public async Task Only_the_user_who_has_added_a_task_can_delete_it()
    {
        using TeamMemberClient ann = await TeamMemberClient.JoinAsync(Node);
        using TeamMemberClient bob = await TeamMemberClient.JoinAsync(Node);
        string task = $"/tasks/{(await ann.AddAsync(Node, _title)).Id}";

        Reply refusal = await bob.SendAsync(HttpMethod.Delete, Node, task);
        Reply success = await ann.SendAsync(HttpMethod.Delete, Node, task);

        Assert.Equal(Problem(HttpStatusCode.Forbidden, $"Only {ann.Email} can delete this task."), refusal);
        Assert.Equal(new Reply(HttpStatusCode.NoContent, ""), success);
        Assert.Equal([$"{ann.Email} added: {_title}", $"{ann.Email} deleted: {_title}"], await ActivityAsync(ann, 2));
    }

    [Fact]
    public async Task Wrong_requests_are_refused_with_the_reason()
    {
        using TeamMemberClient ann = await TeamMemberClient.JoinAsync(Node);
        var nowhere = Guid.NewGuid();
        Guid done = (await ann.AddAsync(Node, _title)).Id;
        await ann.PostAsync(Node, $"/tasks/{done}/complete");

        Assert.Equal(
            Problem(
                HttpStatusCode.BadRequest, "Not valid: Title.",
                more: ""","errors":{"title":["The Title field is required."]}"""),
            await ann.AddAsync(Node, " "));
        Assert.Equal(
            Problem(HttpStatusCode.BadRequest, "The request body is required and must be a JSON object."),
            await ann.PostAsync(Node, "/tasks", ""));
        Assert.Equal(
            Problem(HttpStatusCode.NotFound, $"There is no task {nowhere}."),
            await ann.PostAsync(Node, $"/tasks/{nowhere}/complete"));
        Assert.Equal(
            Problem(HttpStatusCode.Conflict, $"{ann.Email} has already completed this task."),
            await ann.PostAsync(Node, $"/tasks/{done}/complete"));
    }

    [Fact]
    public async Task A_task_that_is_rejected_after_it_was_saved_is_rolled_back()
    {
        using TeamMemberClient ann = await TeamMemberClient.JoinAsync(Node);
        string[] titles = [.. Enumerable.Range(1, AddTaskHandler.MostOpenTasks).Select(number => $"{_title} {number}")];
        foreach (string title in titles)
            Assert.Equal(HttpStatusCode.OK, (await ann.AddAsync(Node, title)).Status);

        Reply refusal = await ann.AddAsync(Node, $"{_title} too many");

        Assert.Equal(
            Problem(HttpStatusCode.Conflict, "You have 10 open tasks. Complete one of them first."), refusal);
        Assert.DoesNotContain("too many", (await ann.GetAsync(Node, "/tasks")).Body, StringComparison.Ordinal);
        Assert.Equal(
            titles.Select(title => $"{ann.Email} added: {title}").Order(),
            (await ActivityAsync(ann, titles.Length)).Order());
    }

    [Fact]
    public async Task A_repeated_request_adds_no_second_task_but_another_user_can_use_the_same_key()
    {
        using TeamMemberClient ann = await TeamMemberClient.JoinAsync(Node);
        using TeamMemberClient bob = await TeamMemberClient.JoinAsync(Node);
        string key = $"{Guid.NewGuid()}";

        Reply first = await ann.AddAsync(Node, _title, key);
        Reply repeat = await ann.AddAsync(Node, _title, key);
        Reply other = await bob.AddAsync(Node, _title, key);

        Assert.Equal(TaskReply(first.Id, ann, completedBy: null), first);
        Assert.Equal(first, repeat);
        Assert.Equal(TaskReply(other.Id, bob, completedBy: null), other);
        Assert.NotEqual(first.Id, other.Id);
    }

    /// <summary>Waits until the page has enough lines about the test, and returns them, the oldest first.</summary>
    private async Task<string[]> ActivityAsync(TeamMemberClient member, int count)
    {
        string[] lines = [];
        await Poll.UntilAsync($"the page has {count} lines", async () =>
        {
            string[] all = JsonSerializer.Deserialize<string[]>((await member.GetAsync(Node, "/activity")).Body)!;
            lines = [.. all.Where(line => line.Contains(_title, StringComparison.Ordinal)).Reverse()];
            return lines.Length >= count;
        });
        return lines;
    }

    private Reply TaskReply(Guid id, TeamMemberClient createdBy, TeamMemberClient? completedBy) => new(
        HttpStatusCode.OK,
        $$"""{"id":"{{id}}","title":"{{_title}}","createdBy":"{{createdBy.Email}}","completedBy":"""
            + (completedBy is null ? "null}" : $"\"{completedBy.Email}\"}}"));

    private static Reply Problem(HttpStatusCode status, string detail, string more = "")
    {
        (string section, string title, string code) = status switch
        {
            HttpStatusCode.BadRequest => ("15.5.1", "Bad Request", "invalid"),
            HttpStatusCode.Unauthorized => ("15.5.2", "Unauthorized", "unauthorized"),
            HttpStatusCode.Forbidden => ("15.5.4", "Forbidden", "forbidden"),
            HttpStatusCode.NotFound => ("15.5.5", "Not Found", "not_found"),
            _ => ("15.5.10", "Conflict", "conflict"),
        };
        string start = $$"""{"type":"https://tools.ietf.org/html/rfc9110#section-{{section}}","title":"{{title}}""" + "\"";
        return new(
            status, $$"""{{start}},"status":{{(int)status}},"detail":"{{detail}}","code":"catga.{{code}}"{{more}}}""");
    }
}
