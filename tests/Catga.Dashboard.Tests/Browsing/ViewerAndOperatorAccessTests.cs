using System.Security.Claims;
using Catga.Dashboard.Tests.Browsers;
using Catga.Dashboard.Tests.Endpoints;
using Catga.Messaging;
using Catga.Outbox;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

[Collection(DashboardTestApplication.Collection)]
[Trait("Kind", "RealTime")]
public sealed class ViewerAndOperatorAccessTests(SharedBrowser browser)
{
    [Fact]
    public async Task A_viewer_changes_nothing_and_the_log_names_the_operator_who_discards_a_message()
    {
        await using DashboardTestApplication application = await StartAsync();
        MessageEnvelope message = application.Services.GetRequiredService<MessageWriter>().Write(new PartBroken("saw"));
        await application.Services.GetRequiredService<IOutboxStore>()
            .AppendAsync([new(message, TimeSpan.Zero)], TestContext.Current.CancellationToken);
        await using BrowserWindow window = await browser.OpenAsync(new("about:blank"));
        IPage page = window.Page;
        ILocator discard = window.Items().GetByText("Discard");
        window.AgreeToAll();

        await page.GotoAsync($"{application.Http.BaseAddress}login/Bob");
        await Expect(window.Items()).ToHaveCountAsync(1);
        await Expect(page.GetByText("Read-only")).ToBeVisibleAsync();
        await Expect(discard).ToBeHiddenAsync();
        await discard.DispatchEventAsync("click");
        await Expect(page.GetByRole(AriaRole.Status)).ToContainTextAsync("do not have permission");
        await page.GotoAsync($"{application.Http.BaseAddress}login/Ann");
        await discard.ClickAsync();

        Assert.Equal(
            "Information: The user Ann requested /catga/dashboard/lists/outbox/discard"
                + $"?state=Failed&id={message.Id} on the dashboard. Outcome: 1 changed",
            await Poll.UntilAsync("the change is logged", () => Task.FromResult(
                application.Log.Lines.SingleOrDefault(line => line.Contains("on the dashboard")))));
    }

    [Fact]
    public async Task An_open_page_stops_when_its_user_signs_out()
    {
        await using DashboardTestApplication application = await StartAsync();
        await using BrowserWindow window = await browser.OpenAsync(new(application.Http.BaseAddress!, "login/Bob"));
        ILocator connection = window.Page.Locator("#connection");
        await Expect(connection).ToContainTextAsync("Live");

        await window.Page.Context.ClearCookiesAsync();

        await Expect(connection).ToHaveTextAsync("Signed out. Reload the page to sign in");
        await Poll.UntilAsync("the stream has ended", () => application.Log.Lines.Any(
            line => line.Contains("Request finished") && line.Contains("/catga/dashboard/events")));
    }

    private static Task<DashboardTestApplication> StartAsync() => DashboardTestApplication.StartAsync(
        "Production",
        page => page.RequireAuthorization("users").RequireAuthorizationForChanges("operators"),
        services => services
            .AddSingleton<Repairs>()
            .AddNotificationHandler<PartBroken, PartBrokenHandler>()
            .Configure<OutboxRelayOptions>(options => options.MaxAttempts = 1)
            .AddAuthorizationBuilder().AddPolicy("users", policy => policy.RequireAuthenticatedUser())
            .AddPolicy("operators", policy => policy.RequireUserName("Ann")),
        app =>
        {
            app.MapGet("/login/{name}", (string name, HttpResponse response) =>
            {
                response.Redirect("/catga#outbox");
                return Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.Name, name)], "test")));
            });
            return app;
        });
}
