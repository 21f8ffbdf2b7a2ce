using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Dashboard.Tests.Endpoints;
using Catga.TestKit.Browsers;
using Microsoft.Extensions.Logging;
using static Microsoft.Playwright.Assertions;

namespace Catga.Dashboard.Tests.Browsing;

[Collection(DashboardApplication.Collection)]
[Trait("Kind", "RealTime")]
public sealed class WatchingTheTasks(Browser browser)
{
    [Fact]
    [Trait("Suite", "Full")]
    public async Task The_page_names_a_singleton_task_that_has_ended()
    {
        await using DashboardApplication application = await DashboardApplication.StartAsync(
            "Development", configure: services => services.AddSingletonTask<PriceImport>());

        await using BrowserWindow window = await browser.OpenAsync(new Uri(application.Http.BaseAddress!, "/catga"));

        await Expect(window.Page).ToHaveTitleAsync("The singleton task price import has ended");
        Assert.Empty(window.Errors);
    }

    private sealed class PriceImport(IClusterCoordinator coordinator, ILogger<PriceImport> logger)
        : SingletonTaskRunner(coordinator, logger)
    {
        protected override string TaskName => "price import";

        protected override Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
