using Catga.Dashboard.Tests.Browsers;
using Catga.Dashboard.Tests.Endpoints;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

[Collection(DashboardApplication.Collection)]
[Trait("Kind", "RealTime")]
[Trait("Suite", "Full")]
public sealed class FollowingUpOnWork(Browser browser)
{
    [Fact]
    public async Task A_failed_event_shows_its_handler_and_its_stack_trace_beside_the_plain_error()
    {
        await using Mailroom mailroom = await Mailroom.StartAsync<FirstTables>("--Catga:Defaults=2");
        await mailroom.JoinAsync(["Ann"]);
        await using BrowserWindow window = await browser.OpenAsync(mailroom.Page, "outbox?state=retried");
        IPage page = window.Page;

        await Expect(window.Items()).ToContainTextAsync("in WelcomeMail");
        await window.Link("CustomerJoined").ClickAsync();

        await Expect(page.Locator("#opened-facts")).ToContainTextAsync($"Handler{typeof(WelcomeMail)}");
        await Expect(page.Locator("#opened-stack-trace")).ToContainTextAsync("MailServer.Send");
        await Expect(page.Locator("#opened-error"))
            .ToHaveTextAsync($"IOException: The mail server has refused the e-mail. {Workshop.Markup}");
        await window.TakePicturesAsync("failed-event");
    }

    [Fact]
    public async Task Only_a_handler_that_the_process_lacks_can_be_retired()
    {
        await using Mailroom mailroom = await Mailroom.StartAsync<TablesWithQueues>();
        await mailroom.LeaveAsync("Ann");
        await using BrowserWindow window = await browser.OpenAsync(mailroom.Page, "runs?state=all");
        await Expect(window.Items("CustomerLeft → FarewellMail").GetByRole(AriaRole.Button))
            .ToHaveTextAsync(["Retry", "Stop"]);
        await mailroom.ExecuteAsync("UPDATE CatgaWork SET Message = 'Shop.CustomerLeft#Shop.Survey'");
        await window.Page.ReloadAsync();
        await Expect(window.Items()).ToContainTextAsync("This process does not.");
        await window.TakePicturesAsync("absent-handler");
        IReadOnlyList<string> questions = window.AgreeToAll();

        await window.Button("Retire handler CustomerLeft → Survey").ClickAsync();

        await Expect(window.Items().Locator(".pill")).ToHaveTextAsync("Stopped");
        Assert.Contains("it gets no further messages", Assert.Single(questions), StringComparison.Ordinal);
        Assert.Empty(window.Errors);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_delayed_run_can_be_started_now(bool isInQueue)
    {
        await using Mailroom mailroom =
            await (isInQueue ? Mailroom.StartAsync<TablesWithQueues>() : Mailroom.StartAsync<FirstTables>());
        mailroom.Server.IsRepaired = true;
        ICommand command = isInQueue ? new SendReminder("Bob") : new WriteReport(2025);
        CatgaResult<Guid> id = await mailroom.Jobs.SendAtAsync(
            command, TimeProvider.System.GetUtcNow().AddDays(1), null, TestContext.Current.CancellationToken);
        await using BrowserWindow window = await browser.OpenAsync(mailroom.Page, $"runs/{id.Value}");
        window.AgreeToAll();

        await window.Page.GetByText("Start now").ClickAsync();

        await Expect(window.Page.Locator("#opened-state")).ToHaveTextAsync(isInQueue ? "Succeeded" : "Running");
        await Expect(window.Page.Locator("#opened-facts")).Not.ToContainTextAsync("Duein");
        Assert.Empty(window.Errors);
    }
}
