using BlazorPoll;
using Catga.Dashboard.Tests.Browsers;
using Catga.Dashboard.Tests.Endpoints;
using Microsoft.AspNetCore.Builder;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

/// <summary>The Blazor Server page of the manual.</summary>
[Collection(DashboardTestApplication.Collection)]
[Trait("Kind", "RealTime")]
public sealed class BlazorLiveUpdateTests(SharedBrowser browser)
{
    [Fact]
    public async Task A_command_from_one_window_updates_all_windows()
    {
        await using WebApplication app = PollApplication.Create(
        [
            "--applicationName=BlazorPoll", "--environment=Development", "--urls=http://127.0.0.1:0", "--Logging:LogLevel:Default=None",
        ]);
        await app.StartAsync(TestContext.Current.CancellationToken);
        await using BrowserWindow first = await browser.OpenAsync(new(app.Urls.Single()));
        await using BrowserWindow second = await browser.OpenAsync(new(app.Urls.Single()));
        await Expect(second.Page.Locator("output")).ToHaveTextAsync("0");

        await first.Button("Vote").ClickAsync();
        await Expect(second.Page.Locator("output")).ToHaveTextAsync("1");
        await second.Button("Vote").ClickAsync();

        await Expect(first.Page.Locator("output")).ToHaveTextAsync("2");
        Assert.Empty(first.Errors);
    }
}
