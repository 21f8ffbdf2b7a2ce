using Catga.Outbox;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

public sealed class OperatingTheWorkshop(Workshop workshop, Browser browser) : IClassFixture<Workshop>
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private IServiceProvider Services => workshop.Application.Services;

    [Fact]
    public async Task The_page_shows_commands_that_were_sent_before_it_was_opened_and_their_errors_as_text()
    {
        ISender sender = Services.GetRequiredService<ISender>();
        await sender.SendAsync(new Weld(Succeeds: true), Cancelled);
        await sender.SendAsync(new Weld(Succeeds: true), Cancelled);
        await sender.SendAsync(new Weld(Succeeds: false), Cancelled);

        await using BrowserWindow window = await browser.OpenAsync(workshop.Page);

        // The page also counts the requests of other tests in this process, and their errors contain the same text.
        ILocator row = window.Page.Locator("#requests tr")
            .Filter(new() { Has = window.Page.GetByTitle($"workshop.{Workshop.Markup}") });

        await Expect(row.Locator("[data-label=Requests]")).ToHaveTextAsync("3");
        await Expect(row.Locator("[data-label=Failed]")).ToHaveTextAsync("1");
        await row.GetByText("Last failures").ClickAsync();
        await Expect(row.GetByText($"There is no gas. {Workshop.Markup}")).ToBeVisibleAsync();
        await window.TakePicturesAsync("commands");
        Assert.Empty(window.Errors);
    }

    [Fact]
    public async Task An_operator_pauses_a_job_and_runs_it_now()
    {
        await using BrowserWindow window = await browser.OpenAsync(workshop.Page);
        ILocator job = window.Page.Locator("#jobs-rows tr").Filter(new() { HasText = nameof(SweepFloor) });
        await Expect(job.Locator("[data-label='Next run']")).ToContainTextAsync("in ");

        await window.Button("Pause SweepFloor").ClickAsync();
        await Expect(job.Locator("[data-label='Next run']")).ToHaveTextAsync("Paused");
        await window.Button("Run SweepFloor now").ClickAsync();
        await Expect(job.Locator("[data-label='Last run']")).ToContainTextAsync("Succeeded");
        await window.Button("Resume SweepFloor").ClickAsync();
        await Expect(job.Locator("[data-label='Next run']")).ToContainTextAsync("in ");

        Assert.Equal(1, workshop.Repairs.Sweeps);
        Assert.Empty(window.Errors);
    }

    [Fact]
    public async Task An_operator_reads_why_a_message_has_failed_and_delivers_or_discards_it()
    {
        await EnqueueAsync("lathe", "drill", "saw");
        await using BrowserWindow window = await browser.OpenAsync(workshop.Page);
        await Expect(window.Page).ToHaveTitleAsync("3 messages could not be delivered");
        await window.Page.GetByRole(AriaRole.Link, new() { Name = "3 messages could not be delivered" }).ClickAsync();
        ILocator drill = window.Page.Locator("#dead-letters tr").Filter(new() { HasText = "The drill is still broken." });
        await Expect(drill.GetByText(Workshop.Markup)).ToBeVisibleAsync();
        await drill.GetByText("Content").ClickAsync();
        await Expect(drill.Locator("pre")).ToContainTextAsync("\"drill\"");
        await window.TakePicturesAsync("failed-messages");

        window.Page.Dialog += (_, dialog) => dialog.AcceptAsync();
        await drill.GetByRole(AriaRole.Button, new() { Name = "Discard part-broken.v1" }).ClickAsync();
        await Expect(window.Page).ToHaveTitleAsync("2 messages could not be delivered");
        workshop.Repairs.AreDone = true;
        await window.Button("Deliver all").ClickAsync();

        await Expect(window.Page.GetByText("No message has failed.")).ToBeVisibleAsync();
        Assert.Empty(window.Errors);
    }

    private async Task EnqueueAsync(params string[] parts)
    {
        await using AsyncServiceScope scope = Services.CreateAsyncScope();
        IOutboxStore store = Services.GetRequiredService<IOutboxStore>();
        Messaging.MessageWriter writer = Services.GetRequiredService<Messaging.MessageWriter>();
        await store.AppendAsync(
            [.. parts.Select(part => new EnqueuedMessage(writer.Write(new PartBroken(part))))], Cancelled);
    }
}
