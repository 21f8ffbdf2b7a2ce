using System.Net;
using System.Text.RegularExpressions;
using Catga.AspNetCore;
using Catga.Behaviors;
using Catga.Cluster;
using Catga.Cluster.Database;
using Catga.Cluster.DependencyInjection;
using Catga.Dashboard;
using Catga.EntityFrameworkCore;
using Catga.Inbox;
using Catga.Jobs;
using Catga.Service.Tests.Shop;
using Catga.TestKit.Waiting;

namespace Catga.Service.Tests.SingleCalls;

/// <summary>Builds the shop from the individual calls and attributes, and omits one of them in each case.</summary>
[Trait("Suite", "Extended")]
public sealed class OmittedRegistrationTests(TestDatabaseFixture databases)
{
    private static readonly (string Name, Action<IServiceCollection> Add)[] Steps =
    [
        ("AddCatga", static services => services.AddShop()),
        ("AddCatgaEntityFramework", static services => services.AddCatgaEntityFramework<ShopContext>()),
        ("AddCatgaCluster", static services => services.AddCatgaCluster()),
        ("AddDatabaseEngine", static services => services.AddDatabaseEngine()),
        ("AddOutboxProcessor", static services => services.AddOutboxProcessor()),
        ("AddJobs", static services => services.AddJobs()),
        ("AddClusterHealthCheck", static services => services.AddHealthChecks().AddClusterHealthCheck()),
        ("AddCatgaExceptionHandler", static services => services.AddCatgaExceptionHandler()),
        ("[Validated]", Behavior<ValidationBehavior<PlaceOrder, Guid>>(BehaviorOrder.Validation)),
        ("[ForwardToLeader]", Behavior<ForwardToLeaderBehavior<PlaceOrder, Guid>>(BehaviorOrder.Forward)),
        ("[Transactional]", Behavior<TransactionalBehavior<PlaceOrder, Guid>>(BehaviorOrder.Transaction)),
        ("[HandledOnce]", Behavior<InboxBehavior<PlaceOrder, Guid>>(BehaviorOrder.Inbox)),
        ("[UsesOutbox]", Behavior<OutboxBehavior<PlaceOrder, Guid>>(BehaviorOrder.Outbox)),
    ];

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    // As in a minimal API, annotations have no effect until the application asks for their validation.
    public static TheoryData<string> Parts =>
    [
        .. Steps.Select(step => step.Name).Except(["[Validated]"]), "AddDbContext", "UseCatga",
        "CatgaOutbox", "CatgaReplies", "CatgaFences", "CatgaLeases", "CatgaJobs", "CatgaJobRuns", "CatgaWork", "CatgaWorkers",
    ];

    [Fact]
    public async Task The_whole_service_works_without_a_warning()
    {
        await using TestService service = await Create(leftOut: "").StartAsync();

        await RequireWorkingAsync(service);

        Assert.Equal("", service.Warnings);
    }

    [Theory]
    [MemberData(nameof(Parts))]
    public async Task The_service_either_works_or_reports_the_omitted_call_or_attribute_at_startup(string part)
    {
        await using TestService service = Create(part);

        Exception? refusal = await Record.ExceptionAsync(service.StartAsync);

        if (refusal is not null)
            Assert.True(Names(refusal.Message, part), refusal.Message);
        else if (!Names(service.Warnings, part))
            await RequireWorkingAsync(service);
    }

    // Match whole words, because one name can contain another: AddCatgaCluster contains AddCatga.
    private static bool Names(string text, string part) =>
        Regex.IsMatch(text, $@"(?<!\w){Regex.Escape(part)}(?!\w)", RegexOptions.None, TimeSpan.FromMinutes(1));

    private static async Task RequireWorkingAsync(TestService service)
    {
        PlaceOrder order = new(Guid.NewGuid(), "tea");
        Guid id = await PostAsync(service, order);
        using HttpResponseMessage invalid = await service.Http.PostAsJsonAsync("/orders", order with { Count = 0 }, TestToken);

        Assert.Equal(id, await PostAsync(service, order));
        Assert.Equal(HttpStatusCode.BadRequest, invalid.StatusCode);
        Assert.Equal(1, await service.CountOrdersAsync());
        await service.WaitForAsync($"placed {id}", $"reminded {id}");
        await Poll.UntilAsync("the job is saved", async () =>
            (await service.Services.Get<IJobScheduler>().ReadJobsAsync(cancellationToken: TestToken)).Value.Count == 1);

        // Two replicas must agree on their leader.
        Assert.DoesNotContain("Raft", service.Services.Get<Cluster.Engines.IClusterEngine>().GetType().Name, StringComparison.Ordinal);
    }

    private static async Task<Guid> PostAsync(TestService service, PlaceOrder order)
    {
        using HttpResponseMessage answer = await service.Http.PostAsJsonAsync("/orders", order, TestToken);
        Assert.True(answer.IsSuccessStatusCode, service.Warnings);
        return await answer.Content.ReadFromJsonAsync<Guid>(TestToken);
    }

    private static Action<IServiceCollection> Behavior<TBehavior>(int order)
        where TBehavior : class, IPipelineBehavior<PlaceOrder, Guid> =>
        services => services.AddPipelineBehavior<PlaceOrder, Guid, TBehavior>(order);

    private TestService Create(string leftOut) => new()
    {
        Register = services =>
        {
            Action<DbContextOptionsBuilder> database = databases.Create();
            _ = leftOut switch
            {
                "AddDbContext" => services,
                "UseCatga" => services.AddDbContext<ShopContext, WithoutTables>(database),
                _ => services.AddDbContext<ShopContext>(database),
            };

            // Without the handlers, there are no attributes either.
            foreach ((_, Action<IServiceCollection> add) in Steps.Where(
                step => step.Name != leftOut && !(leftOut == "AddCatga" && step.Name.StartsWith('['))))
            {
                add(services);
            }
        },
        Prepare = async services =>
        {
            if (services.GetService<ShopContext>() is not { } shop)
                return;

            await shop.Database.EnsureCreatedAsync(TestToken);
            string drop = $"DROP TABLE IF EXISTS \"{leftOut}\"";
            await shop.Database.ExecuteSqlRawAsync(drop, TestToken);
        },
        Map = static app =>
        {
            app.MapPost<PlaceOrder>("/orders");
            app.MapCatgaDashboard();
        },
    };

    private sealed class WithoutTables(DbContextOptions options) : ShopContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Order>();
    }
}
