using Catga.Dashboard.Tests.Endpoints;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

[Collection(DashboardApplication.Collection)]
[Trait("Kind", "RealTime")]
public sealed class RepairingTheWarehouse(Warehouse warehouse, Browser browser) : IClassFixture<Warehouse>
{
    [Fact]
    public async Task An_operator_finds_received_messages_that_have_failed_and_has_them_handled_after_the_repair()
    {
        Warehouse.RequireBroker();
        foreach (string part in new[] { "lathe", "drill", "saw", "anvil" })
            await warehouse.SendAsync(part);
        await using BrowserWindow window = await browser.OpenAsync(warehouse.Page);

        await Expect(window.Page).ToHaveTitleAsync("4 received messages could not be handled");
        await window.Page.GetByRole(AriaRole.Link, new() { Name = "4 received messages could not be handled" }).ClickAsync();
        ILocator drill = window.Page.Locator("#received tr").Filter(new() { HasText = "The drill is outside." });
        await Expect(drill).ToContainTextAsync("from factory");
        await Expect(drill.Locator("time")).ToContainTextAsync("ago");
        await Expect(drill.GetByText(Workshop.Markup)).ToBeVisibleAsync();
        await drill.GetByText("Content").ClickAsync();
        await Expect(drill.Locator("pre")).ToContainTextAsync("\"drill\"");
        await window.TakePicturesAsync("received-messages");

        window.Page.Dialog += async (_, dialog) => await dialog.AcceptAsync();
        await drill.GetByRole(AriaRole.Button, new() { Name = "Discard part-made.v1" }).ClickAsync();
        await Expect(window.Page).ToHaveTitleAsync("3 received messages could not be handled");
        warehouse.Door.IsOpen = true;
        await window.Page.Locator("#received tr").Filter(new() { HasText = "The saw is outside." })
            .GetByRole(AriaRole.Button, new() { Name = "Send again part-made.v1" }).ClickAsync();
        await Expect(window.Page).ToHaveTitleAsync("2 received messages could not be handled");
        await window.Button("Send all again").ClickAsync();

        await Expect(window.Page.GetByText("All messages of other services were handled.")).ToBeVisibleAsync();
        Assert.Empty(window.Errors);
    }
}
