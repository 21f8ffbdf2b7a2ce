using Catga.Cluster;
using Catga.Jobs.Tests.Harness;
using Catga.TestKit.Databases;
using WorkNode;

namespace Catga.Jobs.Tests.Queues;

/// <summary>The leader changes after a command was admitted, but before it or a nested command passes the cluster gate.</summary>
public sealed class FailoverBeforeHandlerTests : IAsyncDisposable
{
    private readonly TwoReplicaTestApplication _site;
    private volatile bool _hasFailedOver;

    public FailoverBeforeHandlerTests(DatabaseServersFixture servers) => _site = new(servers, StoreKind.Replicated)
    {
        More = services =>
            services.AddSingleton(this).AddPipelineBehavior<Book, Unit, FailOver>(BehaviorOrder.Forward - 1),
    };

    [Fact]
    public async Task An_enqueued_command_takes_effect_once()
    {
        await RunAsync(new Book("once"));

        Assert.Equal(["once"], await _site.ReadEffectsAsync());
    }

    [Fact]
    public async Task A_forwarded_command_takes_effect_once()
    {
        await _site.StartAsync(replicas: 3);
        _site.Gate.SetResult();

        CatgaResult<Unit> answer = await _site.InScopeAsync(services =>
            services.GetRequiredService<ISender>().SendAsync(new Book("once"), TwoReplicaTestApplication.TestToken).AsTask());

        Assert.Null(answer.Error);
        Assert.True(_hasFailedOver);
        Assert.Equal(["once"], await _site.ReadEffectsAsync());
    }

    [Fact]
    public async Task A_command_that_the_handler_sends_without_its_token_takes_effect_once()
    {
        _site.Act = async call =>
        {
            if (call.Text != "export outer")
                return;

            await FailOverOnceAsync();
            (await call.Services.GetRequiredService<ISender>().SendAsync(new Ship("inner", 1), CancellationToken.None))
                .GetValueOrThrow();
        };

        await RunAsync(new Export("outer"));

        Assert.Equal(["export outer", "ship inner 1"], await _site.ReadEffectsAsync());
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    // The test's own requests do not trigger the failover.
    private async Task RunAsync(ICommand command)
    {
        await _site.StartAsync(replicas: 3);
        Guid id = await _site.EnqueueAsync(command);
        _site.Gate.SetResult();
        await _site.AdvanceUntilAsync("the failover", () => Task.FromResult(_hasFailedOver));
        await _site.WaitForStateAsync(id, JobRunState.Succeeded);
    }

    private async Task FailOverOnceAsync()
    {
        await _site.Gate.Task;
        if (_site.Cluster.Leader != _site.Cluster.Nodes[0])
            return;

        _site.Cluster.Elect(_site.Cluster.Nodes[1]);
        _hasFailedOver = true;
    }

    private sealed class FailOver(FailoverBeforeHandlerTests test, CommandScope commands) : IPipelineBehavior<Book, Unit>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync<TNext>(
            Book request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<Book, Unit>
        {
            if (commands.Current is not null)
                await test.FailOverOnceAsync();

            // After leadership is lost, the command's token is canceled only a moment later.
            return await next.InvokeAsync(request, CancellationToken.None);
        }
    }
}
