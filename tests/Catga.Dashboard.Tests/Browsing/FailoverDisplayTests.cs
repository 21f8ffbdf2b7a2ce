using System.Globalization;
using System.Text.Json.Nodes;
using Catga.Dashboard.Tests.Browsers;
using Catga.Dashboard.Tests.Endpoints;
using Catga.TestKit.Waiting;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

// The nodes of a real cluster disagree only for a moment, so this test edits a real snapshot.
[Collection(DashboardTestApplication.Collection)]
[Trait("Kind", "RealTime")]
public sealed class FailoverDisplayTests(SharedBrowser browser)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_heading_names_a_leader_only_while_its_card_does()
    {
        (string? Leader, string? Role, string Heading, string Card)[] moments =
        [
            ("node1", "Leader", "node1 is the leader", "Leader"),
            ("node1", "Candidate", "Waiting for a leader", "Candidate"),
            ("node1", null, "The leader is not responding", "No response"),
            ("node1", "Follower", "Waiting for a leader", "Follower"),
            (null, "Leader", "Waiting for a leader", "Unconfirmed"),
        ];
        await using DashboardTestApplication application = await DashboardTestApplication.StartAsync("Development");
        JsonNode snapshot = await ReadSnapshotAsync(application);
        await using BrowserWindow window = await browser.OpenAsync(new("about:blank"));
        await window.Page.AddInitScriptAsync(
            "EventSource = class extends EventTarget { constructor() { super(); window.stream = this; } close() {} };");
        await window.Page.GotoAsync(new Uri(application.Http.BaseAddress!, "/catga#nodes").AbsoluteUri);

        foreach ((string? leader, string? role, string heading, string card) in moments)
        {
            snapshot["leader"] = leader;
            snapshot["members"]![1]!["role"] = role;
            await SendAsync(window.Page, snapshot);

            await Expect(window.Page.Locator("#nodes .pill").Last).ToHaveTextAsync(card);
            await Expect(window.Page.Locator("#leader")).ToHaveTextAsync(heading);
            string term = snapshot["term"]!.GetValue<long>().ToString(CultureInfo.InvariantCulture);
            Assert.DoesNotContain(term, await window.Page.InnerTextAsync("main"), StringComparison.Ordinal);
        }

        Assert.Empty(window.Errors);
    }

    // Returns a snapshot of the application, with two members.
    private static async Task<JsonNode> ReadSnapshotAsync(DashboardTestApplication application)
    {
        using StreamReader events = new(await application.Http.GetStreamAsync("/catga/dashboard/events", TestToken));
        JsonNode snapshot = JsonNode.Parse((await events.ReadLineAsync(TestToken))!["data: ".Length..])!;
        JsonArray members = snapshot["members"]!.AsArray();
        members[0]!["address"] = application.Http.BaseAddress!.AbsoluteUri;
        members[0]!["role"] = "Follower";
        members.Add(members[0]!.DeepClone());
        members[1]!["name"] = "node1";
        return snapshot;
    }

    private static async Task SendAsync(IPage page, JsonNode snapshot)
    {
        await Poll.UntilAsync("the page connects", () => page.EvaluateAsync<bool>("'stream' in window"));
        await page.EvaluateAsync("data => stream.onmessage({ data })", snapshot.ToJsonString());
    }
}
