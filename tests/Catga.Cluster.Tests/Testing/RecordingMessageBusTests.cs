using Catga.Outbox;
using Catga.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Cluster.Tests.Testing;

/// <summary>Messages of an application without a cluster.</summary>
public sealed class RecordingMessageBusTests
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_wait_includes_the_messages_that_handlers_send()
    {
        using IHost host = await StartAsync();
        RecordingMessageBus bus = host.Services.GetRequiredService<RecordingMessageBus>();

        await SendAsync(host, new CountDown(3));
        await bus.WaitUntilIdleAsync(cancellationToken: TestToken);

        Assert.Equal([3, 2, 1, 0], bus.Read<Counted>().Select(message => message.Number));
    }

    [Fact]
    public async Task A_message_is_listed_before_a_later_one_that_ends_first()
    {
        TaskCompletionSource slow = new();
        RecordingMessageBus bus = new() { Publishing = (message, _) => message.Name == "cause" ? new(slow.Task) : default };

        Task cause = bus.PublishAsync(new() { Id = Guid.NewGuid(), Name = "cause", Payload = default }, TestToken).AsTask();
        await bus.PublishAsync(new() { Id = Guid.NewGuid(), Name = "effect", Payload = default }, TestToken);
        slow.SetResult();
        await cause;

        Assert.Equal(["cause", "effect"], bus.Published.Select(message => message.Name).ToArray());
    }

    [Fact]
    public async Task The_wait_includes_the_next_attempt_after_a_failure()
    {
        using IHost host = await StartAsync();
        RecordingMessageBus bus = host.Services.GetRequiredService<RecordingMessageBus>();
        int attempts = 0;
        bus.Publishing = (_, _) => attempts++ == 0 ? throw new IOException("The broker does not answer.") : default;

        await SendAsync(host, new CountDown(0));
        await bus.WaitUntilIdleAsync(cancellationToken: TestToken);

        Assert.Equal((2, 1), (attempts, bus.Published.Count));
    }

    [Fact]
    [Trait("Kind", "RealTime")]
    public async Task A_message_that_always_fails_ends_the_wait_with_the_reason()
    {
        using IHost host = await StartAsync(options => options.FirstRetryDelay = TimeSpan.FromMinutes(1));
        RecordingMessageBus bus = host.Services.GetRequiredService<RecordingMessageBus>();
        TaskCompletionSource attempted = new();
        bus.Publishing = (_, _) =>
        {
            attempted.SetResult();
            throw new IOException("The broker does not answer.");
        };

        await SendAsync(host, new CountDown(0));
        await attempted.Task.WaitAsync(TestToken);
        TimeoutException failure = await Assert.ThrowsAsync<TimeoutException>(
            () => bus.WaitUntilIdleAsync(TimeSpan.FromMilliseconds(500), TestToken));

        Assert.Equal(
            "The messages were not handled before the timeout: "
            + "Catga.Cluster.Tests.Testing.Counted failed with IOException: The broker does "
            + "not answer.",
            failure.Message);
    }

    [Fact]
    public async Task A_dead_letter_counts_as_done()
    {
        using IHost host = await StartAsync(options => options.MaxAttempts = 1);
        RecordingMessageBus bus = host.Services.GetRequiredService<RecordingMessageBus>();
        bus.Publishing = (_, _) => throw new IOException("The broker does not answer.");

        await SendAsync(host, new CountDown(0));
        await bus.WaitUntilIdleAsync(cancellationToken: TestToken);

        Assert.Empty(bus.Published);
    }

    private static async Task<IHost> StartAsync(Action<OutboxRelayOptions>? configure = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services
            .AddCatga()
            .AddInMemoryOutbox()
            .AddRecordingMessageBus()
            .Configure<OutboxRelayOptions>(options => options.FirstRetryDelay = TimeSpan.FromMilliseconds(20))
            .Configure(configure ?? (_ => { }));
        IHost host = builder.Build();
        await host.StartAsync(TestToken);
        return host;
    }

    private static async Task SendAsync(IHost host, CountDown command)
    {
        await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
        CatgaResult<Unit> result = await scope.ServiceProvider.GetRequiredService<IMediator>().SendAsync(command, TestToken);
        Assert.True(result.IsSuccess);
    }
}

internal sealed record CountDown(int From) : ICommand;

internal sealed record Counted(int Number) : INotification;

[UsesOutbox]
internal sealed class CountDownHandler(IOutbox outbox) : IRequestHandler<CountDown>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(CountDown request, CancellationToken cancellationToken)
    {
        outbox.Enqueue(new Counted(request.From));
        return new(CatgaResult.Success());
    }
}

/// <summary>Each message causes the next one.</summary>
internal sealed class GoOn(IMediator mediator) : INotificationHandler<Counted>
{
    public async ValueTask HandleAsync(Counted notification, CancellationToken cancellationToken)
    {
        if (notification.Number > 0)
            _ = (await mediator.SendAsync(new CountDown(notification.Number - 1), cancellationToken)).GetValueOrThrow();
    }
}
