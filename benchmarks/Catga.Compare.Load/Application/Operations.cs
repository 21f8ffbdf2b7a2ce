using Catga.Jobs;
using Catga.Outbox;
using Catga.Store;

namespace Catga.Compare.Load.Application;

/// <summary>Runs the operations of a workload's turn.</summary>
/// <param name="services">The application.</param>
/// <param name="tally">Counts the messages that the application has handled.</param>
internal sealed class Operations(IServiceProvider services, Tally tally)
{
    private const int Callers = 4;

    private long _lastNumber;

    /// <summary>Does the work before a turn, which is not measured: it fills the queue of the broker.</summary>
    public async Task PrepareAsync(Workload workload)
    {
        tally.Expect(workload.Operations);
        if (workload.Setup != Setup.Broker)
            return;

        await RepeatAsync(workload, number => SendAsync(new PlaceOrder(number)));
        IOutboxOperations outbox = services.GetRequiredService<IOutboxOperations>();
        while ((await outbox.GetStatusAsync()).Pending > 0)
            await Task.Delay(20);
    }

    public Task RunAsync(Workload workload) => workload.Name switch
    {
        "send" => RepeatAsync(workload, PingAsync, callers: 1),
        "command" => RepeatAsync(workload, number => SendAsync(new SaveOrder(number))),
        "enqueue" => Task.WhenAll(tally.StartAsync(), RepeatAsync(workload, EnqueueAsync)),
        "outbox" => Task.WhenAll(
            tally.StartAsync(), RepeatAsync(workload, number => SendAsync(new PlaceOrder(number)))),
        "rabbitmq" => tally.StartAsync(),
        "forward" => RepeatAsync(workload, number => SendAsync(new PingLeader(number))),
        "store-write" => RepeatAsync(workload, number => SendAsync(new WriteNumber(number))),
        "large-put" => RepeatAsync(workload, _ => SendAsync(new WriteList()), callers: 1),
        "replies" => RepeatAsync(workload, number => SendAsync(new ConfirmOrder(Guid.NewGuid(), number)), callers: 50),
        "restart" => RepeatAsync(workload, number => SendAsync(new WritePage(number)), callers: 1),
        _ => throw new InvalidOperationException($"{workload.Name} has no operations."),
    };

    /// <summary>Waits until this node has applied the whole log, which a consistent read needs.</summary>
    public async Task CatchUpAsync()
    {
        while (!(await services.GetRequiredService<IReplicatedStore>().ReadAsync()).IsSuccess)
            await Task.Delay(20);
    }

    private async Task SendAsync(ICommand command)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        (await scope.ServiceProvider.GetRequiredService<ISender>().SendAsync(command)).GetValueOrThrow();
    }

    private async Task PingAsync(long number)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        (await scope.ServiceProvider.GetRequiredService<ISender>().SendAsync(new Ping(number))).GetValueOrThrow();
    }

    private async Task EnqueueAsync(long number) =>
        (await services.GetRequiredService<IJobScheduler>().EnqueueAsync(new AddParcel(number))).GetValueOrThrow();

    private Task RepeatAsync(Workload workload, Func<long, Task> operation, int callers = Callers) =>
        Task.WhenAll(Enumerable.Range(0, callers).Select(_ => Task.Run(async () =>
        {
            for (int done = 0; done < workload.Operations / callers; done++)
                await operation(Interlocked.Increment(ref _lastNumber));
        })));
}
