using System.Text.RegularExpressions;
using Catga.Raft.Processes.Tests.Harness;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

/// <remarks>
/// If a busy machine stands still for some seconds, the nodes may elect another leader, and the page goes on with
/// another node. So the tests read both from the page.
/// </remarks>
public sealed partial class WatchingTheCluster(OrderNodes nodes, Browser browser) : IClassFixture<OrderNodes>
{
    [Fact]
    public async Task The_page_takes_orders_shows_the_next_leader_and_delivers_a_failed_message()
    {
        await using BrowserWindow window = await OpenFollowerAsync();
        IPage page = window.Page;

        OrderNode leader = await OrderFromTheLeaderAsync(page);
        await Expect(page).ToHaveTitleAsync("1 message could not be delivered");
        await Expect(page.GetByText("without glasses")).ToBeVisibleAsync();
        await window.TakePicturesAsync("three-nodes");

        await BreakNodeAsync(window, $"Stop {leader.Name}");
        await Expect(HeadingOf(page)).Not.ToContainTextAsync(leader.Name);
        Assert.NotEqual(leader, await OrderFromTheLeaderAsync(page));

        nodes.GiveGlasses();
        await window.Button("Deliver OrderPlaced").ClickAsync();
        await Expect(page.GetByText("No message has failed.")).ToBeVisibleAsync();

        Assert.Empty(window.ErrorsWithout(leader.Address));
    }

    [Fact]
    public async Task Commands_are_counted_once_whichever_node_gets_them()
    {
        await nodes.AwaitLeaderAsync();
        foreach (OrderNode node in nodes.All)
            await node.PayForUnknownOrderAsync();

        await using BrowserWindow window = await browser.OpenAsync(nodes.All[0].Address);
        ILocator row = window.Page.Locator("#requests tr").Filter(new() { HasText = "PayOrder" });

        await Expect(row.Locator("[data-label=Requests]")).ToHaveTextAsync("3");
        await Expect(row.Locator("[data-label=Failed]")).ToHaveTextAsync("3");
    }

    [Fact]
    public async Task A_lost_majority_is_red_and_says_which_nodes_to_start()
    {
        await nodes.AwaitLeaderAsync();
        OrderNode[] others = [.. nodes.All.Skip(1)];
        await using BrowserWindow window = await browser.OpenAsync(nodes.All[0].Address);
        ILocator orders = window.Page.Locator(".headline strong");
        await window.Button("Place orders without pause").ClickAsync();

        foreach (OrderNode node in others)
            await BreakNodeAsync(window, $"Stop {node.Name}");
        await Expect(window.Page).ToHaveTitleAsync("The majority is lost: 2 of 3 nodes do not answer");
        await Expect(window.Page.Locator("#attention .down")).ToContainTextAsync(
            $"Start {others[0].Name} or {others[1].Name} again.");
        await window.TakePicturesAsync("lost-majority");

        foreach (OrderNode node in others)
            await window.Button($"Start {node.Name}").ClickAsync();
        await Expect(window.Page.Locator("#attention .down")).ToHaveCountAsync(0);
        string beforehand = await orders.First.InnerTextAsync();
        await Expect(orders.First).Not.ToHaveTextAsync(beforehand);
        await window.Button("Stop placing orders").ClickAsync();
        await window.Page.WaitForFunctionAsync(
            "() => new Set([...document.querySelectorAll('.headline strong')].slice(0, 2).map(e => e.textContent)).size == 1");
    }

    [Fact]
    public async Task When_its_node_does_not_answer_the_page_goes_on_with_another()
    {
        await using BrowserWindow window = await OpenFollowerAsync();
        ILocator connection = window.Page.Locator("#connection");
        OrderNode paused = await ReadNodeAsync(connection, AnyConnection);

        await BreakNodeAsync(window, $"Pause {paused.Name}");
        try
        {
            await Expect(connection).Not.ToContainTextAsync(paused.Name);
            await Expect(connection).ToContainTextAsync("Live from ");
            await PlaceOrderAsync(window.Page);
            await Expect(window.Page.GetByText("handled by ")).ToBeVisibleAsync();
        }
        finally
        {
            Signal.SendContinue(paused.ProcessId);
        }

        Assert.Empty(window.Errors);
    }

    private async Task<BrowserWindow> OpenFollowerAsync()
    {
        OrderNode leader = await nodes.AwaitLeaderAsync();
        return await browser.OpenAsync(nodes.All.First(node => node != leader).Address);
    }

    /// <summary>Places an order that is handled by the leader that the page names, and returns that leader.</summary>
    private Task<OrderNode> OrderFromTheLeaderAsync(IPage page) => Poll.UntilAsync("the leader takes an order", async () =>
    {
        OrderNode leader = await ReadNodeAsync(HeadingOf(page), AnyLeader);
        IResponse answer = await page.RunAndWaitForResponseAsync(() => PlaceOrderAsync(page), "**/orders");
        Assert.Equal(201, answer.Status);
        string? handler = await answer.HeaderValueAsync("X-Catga-Handled-By");
        await Expect(page.GetByText($"handled by {handler}").First).ToBeVisibleAsync();
        return handler == leader.Name ? leader : null;
    });

    private Task<OrderNode> ReadNodeAsync(ILocator place, Regex text) => Poll.UntilAsync($"the page says {text}", async () =>
    {
        string name = text.Match(await place.InnerTextAsync()).Groups["name"].Value;
        return nodes.All.FirstOrDefault(node => node.Name == name);
    });

    /// <summary>Stops or pauses a node. The page refuses that while only one node answers in time.</summary>
    private static Task BreakNodeAsync(BrowserWindow window, string button) => Poll.UntilAsync(button, async () =>
    {
        ILocator refusal = window.Page.GetByText("Start another node first.");
        await Expect(refusal).ToBeHiddenAsync();
        await window.Button(button).ClickAsync();
        return !await refusal.IsVisibleAsync();
    });

    private static ILocator HeadingOf(IPage page) => page.GetByRole(AriaRole.Heading, new() { Level = 1 });

    private static Task PlaceOrderAsync(IPage page) =>
        page.GetByRole(AriaRole.Button, new() { Name = "Place an order" }).ClickAsync();

    [GeneratedRegex(@"^(?<name>node\d) is the leader$", RegexOptions.None, 1000)]
    private static partial Regex AnyLeader { get; }

    [GeneratedRegex(@"^Live from (?<name>node\d)$", RegexOptions.None, 1000)]
    private static partial Regex AnyConnection { get; }
}
