using Catga;
using Catga.AspNetCore;
using Catga.Dashboard;
using OrderSystem.Orders;

namespace OrderSystem.Demo;

/// <summary>Shows the shop and the dashboard at the address of the order system.</summary>
internal static class LivePage
{
    private const string OrdersPanel = "/page/orders.js";
    private const string FailuresPanel = "/page/failures.js";
    private const string BreakPanel = "/page/break.js";

    public static void MapLivePage(this WebApplication app, bool isClustered)
    {
        // Only a developer may stop nodes to see what happens.
        bool hasFailures = isClustered && app.Environment.IsDevelopment() && !OperatingSystem.IsWindows();
        string[] panels = hasFailures ? [OrdersPanel, FailuresPanel, BreakPanel] : [OrdersPanel];
        RouteGroupBuilder page = app.MapCatgaDashboard("/", panels);
        foreach (string panel in panels)
            page.MapGet(panel, () => TypedResults.Stream(Open(panel), "text/javascript"));
        if (!hasFailures)
            return;
        page.MapFailures(app);
        page.MapGet("page/stored", async (string customer, IMediator mediator, CancellationToken cancellationToken) =>
            (await mediator.SendAsync(new CountOrders(customer), cancellationToken)).ToHttpResult());
    }

    private static Stream Open(string panel) =>
        typeof(LivePage).Assembly.GetManifestResourceStream(Path.GetFileName(panel))!;
}
