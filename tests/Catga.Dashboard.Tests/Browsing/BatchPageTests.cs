using Catga.Dashboard.Tests.Browsers;
using Catga.Dashboard.Tests.Endpoints;
using Catga.Jobs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

[Collection(DashboardTestApplication.Collection)]
[Trait("Kind", "RealTime")]
[Trait("Suite", "Full")]
public sealed class BatchPageTests(SharedBrowser browser)
{
    [Fact]
    public async Task An_operator_sees_the_progress_opens_a_failed_item_and_stops_the_batch()
    {
        await using DashboardTestApplication application = await DashboardTestApplication.StartAsync(
            "Development",
            configure: static services => services.AddSingleton<TimeProvider, FastTimerClock>().AddJobs()
                .AddRequestHandler<Paint, Unit, PaintHandler>().AddRequestHandler<Inspect, Unit, PaintHandler>());
        IJobScheduler jobs = application.Services.GetRequiredService<IJobScheduler>();
        Paint[] items = [new("red"), new(CommandAndJobTestApplication.Markup), new("blue"), new("never dry")];
        (await jobs.EnqueueBatchAsync(items, then: new Inspect(), null, TestContext.Current.CancellationToken)).GetValueOrThrow();
        await using BrowserWindow window = await browser.OpenAsync(new Uri(application.Http.BaseAddress!, "/catga"));
        IPage page = window.Page;
        page.Dialog += static (_, dialog) => _ = dialog.AcceptAsync();

        await page.GetByTitle("Batches: waiting").ClickAsync();
        await Expect(page.Locator("#items li")).ToContainTextAsync("75% · Batch: 3 of 4 items have ended, 1 failed.");
        await page.Locator("#items li a").ClickAsync();
        await Expect(page.Locator("#opened-related")).ToHaveTextAsync("Failed item 1");
        await window.TakePicturesAsync("batch");
        await page.Locator("#opened-related a").ClickAsync();
        await Expect(page.Locator("#opened-error")).ToContainTextAsync($"There is no {CommandAndJobTestApplication.Markup}.");
        await page.GoBackAsync();
        await Expect(page.Locator("#opened-related")).ToHaveTextAsync("Failed item 1");
        await page.Locator("#opened-acts button").ClickAsync();

        await Expect(page.Locator("#opened-state")).ToHaveTextAsync("Succeeded");
        await Expect(page.Locator("#opened-facts")).ToContainTextAsync("Succeeded2Failed1Stopped1");
        await Expect(page.Locator("#opened-related")).ToContainTextAsync("Final command");
        Assert.Empty(window.Errors);
    }

    private sealed record Paint(string Color) : ICommand;

    private sealed record Inspect : ICommand;

    private sealed class PaintHandler : IRequestHandler<Paint>, IRequestHandler<Inspect>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Inspect request, CancellationToken cancellationToken) => new(Unit.Value);

        public async ValueTask<CatgaResult<Unit>> HandleAsync(Paint request, CancellationToken cancellationToken)
        {
            if (request.Color == "never dry")
                await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
            return request.Color == CommandAndJobTestApplication.Markup ? CatgaError.Permanent($"There is no {request.Color}.") : Unit.Value;
        }
    }
}
