using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Notifications;

public sealed class PublishStrategyTests
{
    [Fact]
    public async Task The_parallel_publisher_runs_handlers_at_the_same_time()
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.AddNotificationPublisher<ParallelPublisher>());
        TaskCompletionSource firstRuns = new();
        TaskCompletionSource secondRuns = new();

        // Each handler waits for the other one. If they ran one after the other, they would wait forever.
        await services.Mediator().PublishAsync(new Alarm(
            _ => MeetAsync(firstRuns, secondRuns), _ => MeetAsync(secondRuns, firstRuns)));

        Assert.Equal(["first", "second", "third"], services.CallLog());
    }

    [Fact]
    public async Task By_default_handlers_run_one_after_the_other()
    {
        await using ServiceProvider services = TestServiceProviders.Build();
        TaskCompletionSource release = new();
        Task publishing = services.Mediator()
            .PublishAsync(new Alarm(_ => release.Task, _ => Task.CompletedTask)).AsTask();

        Assert.Equal(["first"], services.CallLog());
        release.SetResult();
        await publishing;

        Assert.Equal(["first", "second", "third"], services.CallLog());
    }

    [Fact]
    public async Task The_parallel_publisher_runs_all_handlers_and_collects_their_exceptions_in_order()
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.AddNotificationPublisher<ParallelPublisher>());

        AggregateException failures = await Assert.ThrowsAsync<AggregateException>(async () =>
            await services.Mediator().PublishAsync(new Storm(Ending.ThrowsLate, Ending.ThrowsAtOnce, Ending.DoneLate)));

        Assert.Equal(["first", "second"], failures.InnerExceptions.Select(failure => failure.Message));
        Assert.Contains("third goes on", services.CallLog());
    }

    [Fact]
    public async Task The_parallel_publisher_passes_a_cancellation_through_unchanged()
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.AddNotificationPublisher<ParallelPublisher>());
        using CancellationTokenSource cancelling = new();
        Task publishing = services.Mediator().PublishAsync(
            new Alarm(token => Task.Delay(Timeout.Infinite, token), token => Task.Delay(Timeout.Infinite, token)),
            cancelling.Token).AsTask();

        await cancelling.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => publishing);
        Assert.Equal(["first", "second", "third"], services.CallLog());
    }

    [Theory]
    [InlineData(Ending.ThrowsAtOnce)]
    [InlineData(Ending.FailedTask)]
    [InlineData(Ending.ThrowsLate)]
    public async Task StopAtFirstFailurePublisher_stops_at_the_first_exception_and_throws_it_unchanged(Ending ending)
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.AddNotificationPublisher<StopAtFirstFailurePublisher>());

        InvalidOperationException failure = await Assert.ThrowsAsync<InvalidOperationException>(async () =>
            await services.Mediator().PublishAsync(new Storm(Ending.Done, ending, Ending.Done)));

        Assert.Equal("second", failure.Message);
        Assert.DoesNotContain("third starts", services.CallLog());
    }

    [Fact]
    public async Task A_custom_publisher_gets_all_handlers_in_order()
    {
        await using ServiceProvider services = TestServiceProviders.Build(
            services => services.AddNotificationPublisher<BackwardsPublisher>());

        await services.Mediator().PublishAsync(new Lined());
        await services.Mediator().PublishAsync((INotification)new Paid(5));

        Assert.Equal(
            ["last", "third", "second", "first", "every paid", "payment 5", "paid 5", "accounting 5"],
            services.CallLog());
    }

    [Fact]
    public async Task A_publisher_can_be_chosen_before_AddCatga()
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddNotificationPublisher<BackwardsPublisher>()
            .AddCallLog()
            .AddCatga()
            .BuildChecked();

        await services.Mediator().PublishAsync(new Lined());

        Assert.Equal(["last", "third", "second", "first"], services.CallLog());
    }

    private static async Task MeetAsync(TaskCompletionSource mine, TaskCompletionSource other)
    {
        mine.SetResult();
        await other.Task;
    }

    private sealed class BackwardsPublisher : INotificationPublisher
    {
        public async ValueTask PublishAsync<TNotification>(
            IReadOnlyList<INotificationHandler<TNotification>> handlers,
            TNotification notification,
            CancellationToken cancellationToken)
            where TNotification : INotification
        {
            foreach (INotificationHandler<TNotification> handler in handlers.Reverse())
                await handler.HandleAsync(notification, cancellationToken);
        }
    }
}
