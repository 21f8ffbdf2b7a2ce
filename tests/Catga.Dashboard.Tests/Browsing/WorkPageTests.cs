using Catga.Dashboard.Tests.Browsers;
using Catga.Dashboard.Tests.Endpoints;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

[Collection(DashboardTestApplication.Collection)]
[Trait("Kind", "RealTime")]
public sealed class WorkPageTests(SharedBrowser browser)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task One_button_stops_the_waiting_and_retrying_runs_of_a_queue_and_a_tab_lists_them()
    {
        await using EmailQueueTestApplication mailroom = await EmailQueueTestApplication.StartAsync();
        DateTimeOffset tomorrow = TimeProvider.System.GetUtcNow().AddDays(1);
        (await mailroom.Jobs.EnqueueAsync(new SendReminder("Ann"), null, TestToken)).GetValueOrThrow();
        (await mailroom.Jobs.SendAtAsync(new SendReminder("Bob"), tomorrow, null, TestToken)).GetValueOrThrow();
        (await mailroom.Jobs.SendAtAsync(new WriteReport(2025), tomorrow, null, TestToken)).GetValueOrThrow();
        await using BrowserWindow window = await browser.OpenAsync(mailroom.Page);
        await Expect(window.Page).ToHaveTitleAsync("1 run is being retried");
        window.AgreeToAll();

        await window.Button("Stop all runs in the mail queue").ClickAsync();

        await Expect(window.Page.Locator("#bulk-actions")).ToContainTextAsync("Finished: 2 runs.");
        await window.TakePicturesAsync("stopped-queue");
        await window.ShowAsync("runs");
        await window.Link("Stopped").ClickAsync();
        await Expect(window.Items()).ToHaveCountAsync(2);
        await Expect(window.Items("SendReminder")).ToHaveCountAsync(2);
        Assert.Empty(window.Errors);
    }

    [Fact]
    public async Task The_longest_wait_leaves_out_messages_that_are_not_due()
    {
        await using EmailQueueTestApplication mailroom = await EmailQueueTestApplication.StartAsync();
        await mailroom.JoinAsync(["Ann"], delay: TimeSpan.FromDays(1));
        await using BrowserWindow window = await browser.OpenAsync(mailroom.Page);
        ILocator outbox = window.Page.Locator("#queues tr").Filter(new() { HasText = "Outbox" });

        await Expect(outbox.Locator("[data-label=Waiting]")).ToHaveTextAsync("1");
        await Expect(outbox.Locator("[data-label='Longest wait']")).ToHaveTextAsync("–");

        // No relay takes a message that waits behind another one.
        await mailroom.JoinAsync(["Bob"], delay: TimeSpan.FromDays(2));
        await mailroom.ExecuteAsync("UPDATE CatgaOutbox SET State = -1, CreatedAt = datetime('now', '-3 hours') WHERE DueAt > datetime('now', '+36 hours')");
        await Expect(outbox.Locator("[data-label='Longest wait']")).ToHaveTextAsync("3 hours");
    }

    [Fact]
    public async Task The_focus_stays_on_a_button_or_near_one_that_disappears()
    {
        await using EmailQueueTestApplication mailroom = await EmailQueueTestApplication.StartAsync();
        (await mailroom.Jobs.EnqueueAsync(new SendInvoice("Ann", 1), null, TestToken)).GetValueOrThrow();
        await using BrowserWindow window = await browser.OpenAsync(mailroom.Page);
        await Expect(window.Page).ToHaveTitleAsync("1 run failed");
        window.AgreeToAll();

        await window.Button("Pause the mail queue").PressAsync("Enter");
        await Expect(window.Button("Resume the mail queue")).ToBeFocusedAsync();
        await window.ShowAsync("runs");
        await window.Button("Discard SendInvoice").PressAsync("Enter");

        await Expect(window.Page.Locator("#list")).ToBeFocusedAsync();
    }
}
