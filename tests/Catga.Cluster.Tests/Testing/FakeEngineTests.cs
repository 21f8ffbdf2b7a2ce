using Catga.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Cluster.Tests.Testing;

public sealed class FakeEngineTests
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_host_starts_its_singleton_tasks_when_the_node_becomes_the_leader()
    {
        FakeEngine engine = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddShop().AddFakeEngine(engine).AddRecordingMessageBus();
        using IHost host = builder.Build();
        await host.StartAsync(TestToken);

        engine.BecomeLeader();
        CatgaResult<int> orders = await SendAsync(host.Services, new PlaceOrder("tea"));
        await host.Services.GetRequiredService<RecordingMessageBus>().WaitUntilIdleAsync(cancellationToken: TestToken);

        Assert.Equal(1, orders.Value);
        Assert.Equal(["Receipt for tea"], host.Services.GetRequiredService<Mailbox>().Mails);
        await host.StopAsync(TestToken);
    }

    [Fact]
    public async Task The_outcome_is_unknown_when_leadership_ends_while_the_handler_runs()
    {
        FakeEngine engine = new();
        await using ServiceProvider services =
            new ServiceCollection().AddSingleton(engine).AddFakeEngine(engine).AddCatga().BuildServiceProvider();
        engine.BecomeLeader();

        CatgaResult<Unit> result = await SendAsync(services, new Resign());

        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, result.Error?.Code);
        Assert.False(engine.IsLeader);
    }

    private static async Task<CatgaResult<T>> SendAsync<T>(IServiceProvider services, IRequest<T> request)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        return await scope.ServiceProvider.GetRequiredService<IMediator>().SendAsync(request, TestToken);
    }
}

internal sealed record Resign : ICommand;

[LeaderOnly]
internal sealed class ResignHandler(FakeEngine engine) : IRequestHandler<Resign>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Resign request, CancellationToken cancellationToken)
    {
        engine.LoseLeadership();
        return new(CatgaResult.Success());
    }
}
