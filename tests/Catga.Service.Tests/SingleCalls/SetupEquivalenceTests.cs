using System.Net;
using System.Text.Json.Serialization;
using Catga.AspNetCore;
using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.Service.Tests.OneCall;
using Catga.Service.Tests.Shop;

namespace Catga.Service.Tests.SingleCalls;

/// <summary>Setups differ in what they register, but not in how safely they behave.</summary>
public sealed class SetupEquivalenceTests(TestDatabaseFixture databases)
{
    public enum Setup
    {
        Mediator,
        Cluster,
        IndividualCalls,
        WithDatabase,
    }

    public static TheoryData<Setup> AllSetups => [.. Enum.GetValues<Setup>()];

    public static TheoryData<Setup> SetupsWithDatabase => [Setup.IndividualCalls, Setup.WithDatabase];

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(AllSetups))]
    public async Task An_unknown_setting_stops_startup(Setup setup)
    {
        await using TestService service = Create(setup, settings: "Catga:Theme=dark");

        Assert.StartsWith("CATGA7002: ", await service.FailToStartAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(AllSetups))]
    public async Task An_ignored_member_that_the_query_string_could_set_stops_startup(Setup setup)
    {
        await using TestService service = Create(setup, static app => app.MapGet<Find>("/find"));

        Assert.StartsWith("CATGA1900: ", await service.FailToStartAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(AllSetups))]
    public async Task A_duration_without_a_unit_is_refused(Setup setup)
    {
        await using TestService service = await Create(setup, static app => app.MapPost<Book>("/book/{length}")).StartAsync();

        Reply ambiguous = await service.PostAsync("/book/5", "{}");
        Reply clear = await service.PostAsync("/book/00:05:00", "{}");

        Assert.Equal((HttpStatusCode.BadRequest, HttpStatusCode.NoContent), (ambiguous.Status, clear.Status));
    }

    [Theory]
    [MemberData(nameof(SetupsWithDatabase))]
    public async Task A_nested_command_that_fails_is_rolled_back_alone(Setup setup)
    {
        await using TestService service = await Create(setup).StartAsync();
        Work failing = new(static async services =>
        {
            services.Get<ShopContext>().Orders.Add(new() { Item = "coffee" });
            await services.Get<ShopContext>().SaveChangesAsync(TestToken);
            return CatgaError.Conflict("The item is sold out.");
        });

        CatgaResult<Unit> result = await service.SendAsync(Work.Of(async services =>
        {
            services.Get<ShopContext>().Orders.Add(new() { Item = "tea" });
            _ = await services.Get<ISender>().SendAsync(failing, TestToken);
        }));

        Assert.Null(result.Error);
        Assert.Equal("tea", (await service.InScopeAsync(static services => services.Get<ShopContext>().Orders.SingleAsync(TestToken))).Item);
    }

    [Theory]
    [MemberData(nameof(SetupsWithDatabase))]
    public async Task A_command_that_would_lose_a_value_is_not_enqueued(Setup setup)
    {
        await using TestService service = await Create(setup).StartAsync();

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => service.InScopeAsync(
            static services => services.Get<IJobScheduler>().EnqueueAsync(new Book(TimeSpan.Zero) { Price = 7 }, id: null, TestToken).AsTask()));

        Assert.StartsWith("CATGA7118: ", refusal.Message, StringComparison.Ordinal);
    }

    private TestService Create(Setup setup, Action<WebApplication>? map = null, params string[] settings) => new(settings)
    {
        Register = services =>
        {
            services.AddRequestHandler<Find, Unit, Handler<Find>>().AddRequestHandler<Book, Unit, Handler<Book>>();
            _ = setup switch
            {
                Setup.Mediator => services,
                Setup.Cluster => services.AddCatgaCluster(),
                Setup.IndividualCalls => services.AddDbContext<ShopContext>(databases.Create()).AddWorkInTransaction()
                    .AddCatgaEntityFramework<ShopContext>().AddOutboxRelay().AddJobs(),
                _ => services.AddDbContext<ShopContext>(databases.Create()).AddWork().WithDatabase<ShopContext>(),
            };
        },
        Map = map,
    };

    internal sealed record Book(TimeSpan Length) : ICommand
    {
        internal int Price { get; set; }
    }

    internal sealed class Find : IQuery<Unit>
    {
        [JsonIgnore]
        public bool IsAdmin { get; set; }
    }

    private sealed class Handler<TRequest> : IRequestHandler<TRequest, Unit>
        where TRequest : IRequest<Unit>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(TRequest request, CancellationToken cancellationToken) => new(Unit.Value);
    }
}
