using System.Diagnostics.CodeAnalysis;
using Catga.Cluster;
using Catga.Dashboard.Jobs;
using Catga.Dashboard.Lists;
using Catga.Dashboard.Messages;
using Catga.Dashboard.Queries;
using Catga.Dashboard.Requests;
using Catga.Jobs.Operating;
using Catga.Messaging;
using Catga.Telemetry;
using Catga.Tenancy;

namespace Catga.Dashboard;

/// <summary>Maps the dashboard.</summary>
public static class DashboardEndpointExtensions
{
    /// <summary>Maps a live page that shows runs, messages, jobs, requests and nodes.</summary>
    /// <remarks>
    /// In the Development environment, anyone can open the page. In other environments, it rejects all requests until
    /// you call <c>RequireAuthorization</c> on the result, with a named policy or one that needs more than a login.
    /// Endpoints that you add to the result are protected in the same way.
    /// </remarks>
    /// <param name="endpoints">The application's endpoints, with or without a cluster.</param>
    /// <param name="pattern">The path of the page.</param>
    /// <param name="panels">
    /// The paths of scripts that add custom panels, such as <c>/orders-panel.js</c>. Each script is a JavaScript module
    /// whose default export is a function that receives the dashboard.
    /// </param>
    /// <returns>The dashboard's endpoints, on which you can configure authorization.</returns>
    public static RouteGroupBuilder MapCatgaDashboard(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string pattern = "/catga", params string[] panels)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        ArgumentNullException.ThrowIfNull(panels);
        DashboardServices services = new(endpoints.ServiceProvider);
        DashboardGuard guard = ActivatorUtilities.CreateInstance<DashboardGuard>(services);
        DashboardPage page = new(services.GetService<IClusterCoordinator>(), panels);
        NodeQueryRunner queries = ActivatorUtilities.CreateInstance<NodeQueryRunner>(services);
        RunAndMessageStatistics statistics =
            ActivatorUtilities.CreateInstance<RunAndMessageStatistics>(services, queries);
        BulkActions bulk = ActivatorUtilities.CreateInstance<BulkActions>(services, queries);
        EventStream events = ActivatorUtilities.CreateInstance<EventStream>(
            services, ActivatorUtilities.CreateInstance<LeaderHistory>(services), statistics, bulk);
        StartCounting(services);

        RouteGroupBuilder group = endpoints.MapGroup(pattern);
        ((IEndpointConventionBuilder)group).Add(ActivatorUtilities.CreateInstance<AuditLog>(services).Watch);
        ((IEndpointConventionBuilder)group).Add(guard.Protect);
        group.MapGet("", page.WritePageAsync);
        group.MapGet("dashboard/{file}", DashboardPage.WriteFileAsync);
        group.MapGet("dashboard/events", events.WriteAsync);
        group.MapGet("dashboard/session", EventStream.ConfirmSessionAsync);
        MapWork(group, services, queries, statistics, bulk);
        return group;
    }

    /// <summary>Requires an additional policy for retrying, stopping, discarding and all other changes.</summary>
    /// <remarks>
    /// Users who satisfy only the <c>RequireAuthorization</c> policy get a read-only page. The additional policy also
    /// applies to endpoints that you add, unless they accept only GET or HEAD.
    /// </remarks>
    /// <param name="dashboard">The result of <see cref="MapCatgaDashboard"/>.</param>
    /// <param name="policyName">The name of an authorization policy.</param>
    /// <returns>The same endpoints.</returns>
    public static RouteGroupBuilder RequireAuthorizationForChanges(this RouteGroupBuilder dashboard, string policyName)
    {
        ArgumentNullException.ThrowIfNull(dashboard);
        ArgumentException.ThrowIfNullOrWhiteSpace(policyName);
        ((IEndpointConventionBuilder)dashboard).Add(new WriteAuthorizationPolicy(policyName).Apply);
        return dashboard;
    }

    private static void MapWork(
        RouteGroupBuilder page, IServiceProvider services, NodeQueryRunner queries, RunAndMessageStatistics statistics,
        BulkActions bulk)
    {
        CancellationToken stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        TimeProvider clock = services.GetRequiredService<TimeProvider>();
        ViewerLinks links = new(services.GetService<IConfiguration>());
        ActionEndpoints actions = new(page, statistics, stopping);
        if (services.GetService<Cluster.IClusterControl>() is { } control)
            actions.MapCluster(control);
        if (TenantJobScheduler.FindUnrestricted(services) is { } scheduler)
        {
            actions.MapJobs(scheduler);
            MapList("runs", ActivatorUtilities.CreateInstance<RunList>(services, scheduler));
        }

        OutboxActionExecutor executor = ActivatorUtilities.CreateInstance<OutboxActionExecutor>(services);
        if (DeadLetterList.Choose(services) is { } outbox)
            MapList("outbox", new OutboxList(outbox, executor, clock));
        if (IRestrictedFailedDeliveries.Unwrap(services.GetService<IFailedDeliveries>()) is { } deliveries)
            MapList("received", new FailedDeliveryList(deliveries, queries));

        void MapList(string name, IRunOrMessageList list) =>
            new ListEndpoints(
                list, queries, bulk, links, statistics.Forget, services.GetService<TenantDeclaration>(), stopping)
                .Map(page, name);
    }

    // The page shows the last hour, so the requests are also counted while nobody has it open.
    private static void StartCounting(IServiceProvider services)
    {
        RequestInstrumentation.Start(services);
        RequestMeter meter = ActivatorUtilities.CreateInstance<RequestMeter>(services);
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped.Register(meter.Dispose);
    }
}
