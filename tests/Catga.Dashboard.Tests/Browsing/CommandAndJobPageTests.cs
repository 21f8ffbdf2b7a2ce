using Catga.Dashboard.Tests.Browsers;
using Catga.Dashboard.Tests.Endpoints;
using Catga.Outbox;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

[Collection(DashboardTestApplication.Collection)]
[Trait("Kind", "RealTime")]
public sealed class CommandAndJobPageTests(SharedBrowser browser) : IAsyncLifetime
{
    private readonly CommandAndJobTestApplication _workshop = new();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    private IServiceProvider Services => _workshop.Application.Services;

    public ValueTask InitializeAsync() => _workshop.InitializeAsync();

    public ValueTask DisposeAsync() => _workshop.DisposeAsync();

    [Fact]
    public async Task The_page_shows_commands_that_were_sent_before_it_was_opened_and_their_errors_as_text()
    {
        ISender sender = Services.GetRequiredService<ISender>();
        await sender.SendAsync(new Weld(Succeeds: true), TestToken);
        await sender.SendAsync(new Weld(Succeeds: true), TestToken);
        await sender.SendAsync(new Weld(Succeeds: false), TestToken);

        await using BrowserWindow window = await browser.OpenAsync(_workshop.Page);
        ILocator row = window.Page.Locator("#requests tr");

        await Expect(row.Locator("[data-label=Requests]")).ToHaveTextAsync("3");
        await Expect(row.Locator("[data-label=Failed]")).ToHaveTextAsync("1");
        await row.GetByText("Recent failures").ClickAsync();
        await Expect(row.GetByText($"There is no gas. {CommandAndJobTestApplication.Markup}")).ToBeVisibleAsync();
        await window.TakePicturesAsync("commands");
        Assert.Empty(window.Errors);
    }

    [Fact]
    public async Task An_operator_pauses_a_job_and_runs_it_now()
    {
        await using BrowserWindow window = await browser.OpenAsync(_workshop.Page);
        ILocator job = window.Page.Locator("#jobs-rows tr").Filter(new() { HasText = nameof(SweepFloor) });
        await Expect(job.Locator("[data-label='Next run']")).ToContainTextAsync("in ");

        await window.Button("Pause SweepFloor").ClickAsync();
        await Expect(job.Locator("[data-label='Next run']")).ToHaveTextAsync("Paused");
        await window.Button("Run SweepFloor now").ClickAsync();
        await Expect(job.Locator("[data-label='Last run']")).ToContainTextAsync("Succeeded");
        await window.Button("Resume SweepFloor").ClickAsync();
        await Expect(job.Locator("[data-label='Next run']")).ToContainTextAsync("in ");

        Assert.Equal(1, _workshop.Repairs.Sweeps);
        Assert.Empty(window.Errors);
    }

    [Fact]
    public async Task A_slow_double_click_does_not_undo_itself()
    {
        await using BrowserWindow window = await browser.OpenAsync(_workshop.Page);
        await window.Button("Pause SweepFloor").ClickAsync();
        ILocator resume = window.Button("Resume SweepFloor");
        await Expect(resume).ToBeEnabledAsync();

        bool isAtWork = await resume.EvaluateAsync<bool>("""
            button => {
              button.dispatchEvent(new MouseEvent("click", { bubbles: true, detail: 2 }));
              return button.disabled;
            }
            """);

        Assert.False(isAtWork);
    }

    [Fact]
    public async Task A_button_whose_node_does_not_respond_shows_an_error_and_can_be_pressed_again()
    {
        await using BrowserWindow window = await browser.OpenAsync(_workshop.Page);
        await window.Page.Clock.InstallAsync();
        await window.Page.RouteAsync("**/jobs/run?*", _ => { });
        await window.Button("Run SweepFloor now").ClickAsync();

        await window.Page.Clock.FastForwardAsync("00:15");

        await Expect(window.Page.GetByRole(AriaRole.Status)).ToContainTextAsync("The node did not respond.");
        await Expect(window.Button("Run SweepFloor now")).ToBeEnabledAsync();
    }

    [Fact]
    public async Task A_node_that_stops_responding_gets_a_red_banner()
    {
        await using BrowserWindow window = await browser.OpenAsync(_workshop.Page);
        await window.Page.Clock.InstallAsync();
        await window.Page.RouteAsync("**/events", _ => { });
        await window.Page.RunAndWaitForRequestAsync(() => window.Page.ReloadAsync(), "**/events");

        await window.Page.Clock.RunForAsync("00:07");

        await Expect(window.Page.Locator("#attention .down")).ToContainTextAsync("No node is responding");
    }

    [Fact]
    public async Task An_operator_reads_why_a_message_has_failed_and_retries_or_discards_it()
    {
        await EnqueueAsync("lathe", "drill", "saw");
        await using BrowserWindow window = await browser.OpenAsync(_workshop.Page);
        await Expect(window.Page).ToHaveTitleAsync("3 messages dead-lettered");
        await window.Link("3 messages dead-lettered").ClickAsync();
        ILocator drill = window.Items("The drill is still broken.");
        await Expect(drill.GetByText(CommandAndJobTestApplication.Markup)).ToBeVisibleAsync();
        await window.TakePicturesAsync("failed-messages");
        await drill.GetByRole(AriaRole.Link).ClickAsync();
        await Expect(window.Page.Locator("#opened-content")).ToContainTextAsync("\"drill\"");
        await Expect(window.Page.Locator("#opened-error")).ToContainTextAsync(CommandAndJobTestApplication.Markup);

        IReadOnlyList<string> questions = window.AgreeToAll();
        await window.Button("Discard part-broken.v1").ClickAsync();
        await Expect(window.Page).ToHaveTitleAsync("2 messages dead-lettered");
        await Expect(window.Page.GetByText("This message is no longer available.")).ToBeVisibleAsync();
        _workshop.Repairs.AreDone = true;
        await window.Page.GoBackAsync();
        await window.Button("Retry all").ClickAsync();

        await Expect(window.Page.GetByText("There are no failed messages.")).ToBeVisibleAsync();
        Assert.Equal(2, questions.Count);
        Assert.Empty(window.Errors);
    }

    private async Task EnqueueAsync(params string[] parts)
    {
        await using AsyncServiceScope scope = Services.CreateAsyncScope();
        IOutboxStore store = Services.GetRequiredService<IOutboxStore>();
        Messaging.MessageWriter writer = Services.GetRequiredService<Messaging.MessageWriter>();
        await store.AppendAsync(
            [.. parts.Select(part => new EnqueuedMessage(writer.Write(new PartBroken(part))))], TestToken);
    }
}
