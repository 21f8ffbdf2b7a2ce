using Catga.TestKit.Databases;
using Catga.Work.Tests.Harness;
using WorkNode;

namespace Catga.Work.Tests.Queues;

/// <summary>The leader changes after a command was admitted, and before its handler begins.</summary>
public sealed class EarlyFailoverTests : IAsyncDisposable
{
    private readonly Site _site;
    private int _commands;

    public EarlyFailoverTests(TestServers servers) => _site = new(servers, StoreKind.Replicated, defaults: 2)
    {
        More = services =>
            services.AddSingleton(this).AddPipelineBehavior<Book, Unit, FailOver>(BehaviorOrder.Forward - 1),
    };

    [Fact]
    public async Task An_enqueued_command_takes_effect_once()
    {
        await _site.StartAsync(replicas: 3);

        await _site.WaitForStateAsync(await _site.EnqueueAsync(new Book("once")), JobRunState.Succeeded);

        Assert.Equal(["once"], await _site.ReadEffectsAsync());
    }

    [Fact]
    public async Task A_forwarded_command_takes_effect_once()
    {
        await _site.StartAsync(replicas: 3);

        // The behavior also runs on the follower that sends the command.
        _commands = -1;
        Task<CatgaResult<Unit>> answer = _site.InScopeAsync(services =>
            services.GetRequiredService<ISender>().SendAsync(new Book("once"), Site.Cancelled).AsTask());
        await _site.AdvanceUntilAsync("the answer", () => Task.FromResult(answer.IsCompleted));

        Assert.Null((await answer).Error);
        Assert.Equal(["once"], await _site.ReadEffectsAsync());
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private sealed class FailOver(EarlyFailoverTests test) : IPipelineBehavior<Book, Unit>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync<TNext>(Book request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<Book, Unit>
        {
            if (Interlocked.Increment(ref test._commands) == 1)
                test._site.Cluster.Elect(test._site.Cluster.Nodes[1]);

            // The loss of leadership reaches the token of a command a moment later.
            return next.InvokeAsync(request, CancellationToken.None);
        }
    }
}
