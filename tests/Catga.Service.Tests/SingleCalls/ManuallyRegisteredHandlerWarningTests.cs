using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Service.Tests.Shop;
using Catga.TestKit.Cultures;

namespace Catga.Service.Tests.SingleCalls;

public sealed class ManuallyRegisteredHandlerWarningTests(TestDatabaseFixture databases)
{
    [Fact]
    public async Task The_behaviors_that_attributes_declare_stop_startup_if_they_would_not_run()
    {
        // Swedish formats negative numbers with a Unicode minus sign, which is not valid in C#.
        using CultureScope swedish = new("sv-SE");
        await using TestService service = new()
        {
            Register = services => services.AddRequestHandler<Close, Unit, CloseHandler>().AddCatgaCluster(),
        };

        string refusal = await service.FailToStartAsync();

        Assert.Contains($"CATGA7114: {typeof(CloseHandler)} is registered manually", refusal, StringComparison.Ordinal);
        Assert.Contains("LeaderOnlyBehavior (order -2000)", refusal, StringComparison.Ordinal);
        Assert.Contains("Audit (order 7)", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Behaviors_that_are_added_at_run_time_are_not_reported()
    {
        await using TestService service = await new TestService
        {
            Register = services => services
                .AddRequestHandler<Close, Unit, CloseHandler>()
                .AddRequestHandler<Reopen, Unit, CloseHandler>()
                .AddPipelineBehavior<Close, Unit, Audit>(order: 7)
                .AddPipelineBehavior(typeof(LeaderOnlyBehavior<,>), BehaviorOrder.LeaderOnly)
                .AddCatgaCluster(),
        }.StartAsync();

        Assert.DoesNotContain("CATGA7114", service.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_behavior_that_the_service_adds_by_default_is_not_reported()
    {
        await using TestService service = await new TestService
        {
            Register = services => services.AddDbContext<ShopContext>(databases.Create()).AddShop()
                .AddRequestHandler<Close, Unit, TransactionalHandler>().WithDatabase<ShopContext>(),
        }.StartAsync();

        Assert.DoesNotContain("CATGA7114", service.Warnings, StringComparison.Ordinal);
    }

    private sealed record Close : ICommand;

    private sealed record Reopen : ICommand;

    [NotRegistered]
    [LeaderOnly]
    [PipelineBehavior(typeof(Audit), Order = 7)]
    private sealed class CloseHandler : IRequestHandler<Close>, IRequestHandler<Reopen>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Close request, CancellationToken cancellationToken) => new(Unit.Value);

        public ValueTask<CatgaResult<Unit>> HandleAsync(Reopen request, CancellationToken cancellationToken) => new(Unit.Value);
    }

    [NotRegistered]
    [Transactional]
    private sealed class TransactionalHandler : IRequestHandler<Close>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Close request, CancellationToken cancellationToken) => new(Unit.Value);
    }

    private sealed class Audit : IPipelineBehavior<Close, Unit>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync<TNext>(Close request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<Close, Unit> => next.InvokeAsync(request, cancellationToken);
    }
}
