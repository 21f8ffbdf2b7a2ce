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
        await using BrowserWindow window = await OpenWithoutStreamAsync(application);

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

    [Fact]
    public async Task The_page_reports_a_failed_election_only_when_no_node_has_led_for_ten_seconds()
    {
        (int Second, string? Leader, string Role, string Title)[] moments =
        [
            (0, "node1", "Leader", "Nothing needs your attention"),
            (1, null, "Candidate", "Nothing needs your attention"),
            (2, null, "Leader", "Nothing needs your attention"),
            (13, null, "Leader", "node0 does not know the leader"),
            (14, null, "Candidate", "Nothing needs your attention"),
            (25, null, "Candidate", "The nodes cannot elect a leader"),
            (26, "node1", "Leader", "Nothing needs your attention"),
        ];
        await using DashboardTestApplication application = await DashboardTestApplication.StartAsync("Development");
        JsonNode snapshot = await ReadSnapshotAsync(application);
        await using BrowserWindow window = await OpenWithoutStreamAsync(application);
        DateTime start = TimeProvider.System.GetUtcNow().UtcDateTime;
        snapshot["node"] = "node0";
        snapshot["unknown"] = new JsonArray();
        snapshot["changes"] = new JsonArray(new JsonObject { ["at"] = start.AddMinutes(-5), ["leader"] = "node1", ["term"] = 1 });

        foreach ((int second, string? leader, string role, string title) in moments)
        {
            await window.Page.Clock.SetFixedTimeAsync(start.AddSeconds(second));
            snapshot["leader"] = leader;
            snapshot["members"]![1]!["role"] = role;

            Assert.Equal((second, title), (second, await SendAsync(window.Page, snapshot)));
        }
    }

    private async Task<BrowserWindow> OpenWithoutStreamAsync(DashboardTestApplication application)
    {
        BrowserWindow window = await browser.OpenAsync(new("about:blank"));
        await window.Page.AddInitScriptAsync(
            "EventSource = class extends EventTarget { constructor() { super(); window.stream = this; } close() {} };");
        await window.Page.GotoAsync(new Uri(application.Http.BaseAddress!, "/catga#nodes").AbsoluteUri);
        return window;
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

    // Returns the title that the snapshot gives the page.
    private static async Task<string> SendAsync(IPage page, JsonNode snapshot)
    {
        await Poll.UntilAsync("the page connects", () => page.EvaluateAsync<bool>("'stream' in window"));
        return await page.EvaluateAsync<string>("data => (stream.onmessage({ data }), document.title)", snapshot.ToJsonString());
    }
}
