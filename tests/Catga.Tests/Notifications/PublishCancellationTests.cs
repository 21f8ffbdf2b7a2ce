using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Notifications;

/// <summary>
/// Each test runs with the generated chain and, with a handler that is registered by hand, with the loop.
/// </summary>
public sealed class PublishCancellationTests : IDisposable
{
    private readonly CancellationTokenSource _cancelling = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_publication_is_cancelled_if_a_handler_stops_because_of_the_caller(bool loop)
    {
        await using ServiceProvider services = Build(loop);
        Task publishing = services.Mediator()
            .PublishAsync(new Alarm(WaitAsync, DoneAsync), _cancelling.Token).AsTask();

        await _cancelling.CancelAsync();

        OperationCanceledException cancelled =
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => publishing);
        Assert.Equal(_cancelling.Token, cancelled.CancellationToken);
        Assert.Equal(["first"], services.CallLog());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failure_before_the_cancellation_is_still_reported(bool loop)
    {
        await using ServiceProvider services = Build(loop);
        Task publishing = services.Mediator()
            .PublishAsync(new Alarm(FailAsync, WaitAsync), _cancelling.Token).AsTask();

        await _cancelling.CancelAsync();

        AggregateException failures = await Assert.ThrowsAsync<AggregateException>(() => publishing);
        Assert.Collection(
            failures.InnerExceptions,
            failure => Assert.IsType<InvalidOperationException>(failure),
            failure => Assert.IsAssignableFrom<OperationCanceledException>(failure));
        Assert.Equal(["first", "second"], services.CallLog());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cancellation_that_the_caller_did_not_request_is_a_failure(bool loop)
    {
        await using ServiceProvider services = Build(loop);

        AggregateException failures = await Assert.ThrowsAsync<AggregateException>(async () =>
            await services.Mediator().PublishAsync(new Alarm(TimeOutAsync, DoneAsync), _cancelling.Token));

        Assert.IsAssignableFrom<OperationCanceledException>(Assert.Single(failures.InnerExceptions));
        Assert.Equal(loop ? ["first", "second", "third", "fourth"] : ["first", "second", "third"], services.CallLog());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Handlers_that_ignore_the_token_all_run(bool loop)
    {
        await using ServiceProvider services = Build(loop);
        await _cancelling.CancelAsync();

        await services.Mediator().PublishAsync(new Alarm(DoneAsync, DoneAsync), _cancelling.Token);

        Assert.Equal(loop ? ["first", "second", "third", "fourth"] : ["first", "second", "third"], services.CallLog());
    }

    public void Dispose() => _cancelling.Dispose();

    private static ServiceProvider Build(bool loop) => TestServiceProviders.Build(services =>
    {
        if (loop)
            services.AddNotificationHandler<Alarm, FourthToAlarm>(order: 4);
    });

    private static Task WaitAsync(CancellationToken cancellationToken) =>
        Task.Delay(Timeout.Infinite, cancellationToken);

    private static Task DoneAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static Task FailAsync(CancellationToken cancellationToken) =>
        Task.FromException(new InvalidOperationException("first"));

    private static Task TimeOutAsync(CancellationToken cancellationToken) =>
        Task.FromException(new OperationCanceledException("a time-out of the handler's own"));
}
