using Catga.Dashboard.Tests.Browsers;
using Catga.Dashboard.Tests.Endpoints;
using Catga.Messaging;
using Catga.Outbox;
using Catga.TestKit.Network;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

[Collection(DashboardTestApplication.Collection)]
[Trait("Kind", "RealTime")]
public sealed class PageWithoutClusterTests(SharedBrowser browser)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_page_shows_no_nodes_and_delivers_a_failed_message_again()
    {
        Uri address = new($"http://localhost:{FreePorts.Choose(1)[0]}");
        WebApplicationBuilder builder = WebApplication.CreateBuilder(
            ["--environment=Development", $"--urls={address}", "--Catga:Outbox:MaxAttempts=1"]);
        Repairs repairs = new();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(repairs).AddInMemoryOutbox().AddNotificationHandler<PartBroken, PartBrokenHandler>();
        await using WebApplication app = builder.Build();
        app.MapCatgaDashboard();
        await app.StartAsync(TestToken);
        MessageEnvelope message = app.Services.GetRequiredService<MessageWriter>().Write(new PartBroken("axle"));
        await app.Services.GetRequiredService<IOutboxStore>().AppendAsync([new(message, TimeSpan.Zero)], TestToken);

        await using BrowserWindow window = await browser.OpenAsync(new(address, "/catga"));

        await Expect(window.Page.Locator("#views a:visible")).ToHaveTextAsync(["Work", "Outbox1"]);
        await window.Link("1 message dead-lettered").ClickAsync();
        await Expect(window.Items()).ToContainTextAsync("The axle is still broken.");
        window.AgreeToAll();
        repairs.AreDone = true;
        await window.Button("Retry all").ClickAsync();
        await Expect(window.Page.GetByText("There are no failed messages.")).ToBeVisibleAsync();
        await Expect(window.Page).ToHaveTitleAsync("Nothing needs your attention");
        Assert.Empty(window.Errors);
    }
}
