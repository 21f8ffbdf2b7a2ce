using Catga.Behaviors;
using Catga.TestKit.Clocks;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Polly;
using Polly.Timeout;

namespace Catga.AspNetCore.Tests.Behaviors;

public sealed class ResilienceTests
{
    private readonly FakeTimeProvider _clock = new();
    private int _attempts;

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_request_is_handled_again_until_it_succeeds()
    {
        RetryBehavior<Pay, string> behavior = new(WithoutDelay());

        CatgaResult<string> result = await behavior.HandleAsync(new Pay(), Next(attempt => attempt switch
        {
            1 => throw new IOException("The connection was lost."),
            2 => CatgaError.Unavailable("Busy."),
            _ => "paid",
        }), TestToken);

        Assert.Equal(("paid", 3), (result.Value, _attempts));
    }

    [Fact]
    public async Task A_permanent_failure_is_returned_without_a_retry()
    {
        RetryBehavior<Pay, string> behavior = new(WithoutDelay());

        CatgaResult<string> result =
            await behavior.HandleAsync(new Pay(), Next(_ => CatgaError.Conflict("Paid before.")), TestToken);

        Assert.Equal(("Paid before.", 1), (result.Error?.Message, _attempts));
    }

    [Fact]
    public async Task The_caller_gets_the_last_failure_when_all_attempts_have_failed()
    {
        RetryBehavior<Pay, string> behavior = new(WithoutDelay());

        IOException failure = await Assert.ThrowsAsync<IOException>(
            async () => await behavior.HandleAsync(new Pay(), Next(attempt => throw new IOException($"{attempt}")), TestToken));

        Assert.Equal("4", failure.Message);
    }

    [Fact]
    public async Task A_handler_that_takes_too_long_is_cancelled()
    {
        TimeoutBehavior<Pay, string> behavior = new(clock: _clock);
        ValueTask<CatgaResult<string>> running =
            behavior.HandleAsync(new Pay(), new DelegateNext<Pay, string>(WaitForeverAsync), TestToken);

        _clock.Advance(TimeSpan.FromSeconds(30));
        CatgaResult<string> result = await running;

        Assert.Equal(CatgaErrorCodes.TimedOut, result.Error?.Code);
        Assert.Equal("Pay took longer than its timeout of 00:00:30, so its handler was canceled.", result.Error?.Message);
    }

    [Fact]
    public async Task A_timeout_inside_of_the_handler_stays_an_exception()
    {
        ResiliencePipeline ofTheHandler =
            new ResiliencePipelineBuilder { TimeProvider = _clock }.AddTimeout(TimeSpan.FromSeconds(1)).Build();
        TimeoutBehavior<Pay, string> behavior = new(clock: _clock);
        ValueTask<CatgaResult<string>> running = behavior.HandleAsync(
            new Pay(),
            new DelegateNext<Pay, string>((request, token) => ofTheHandler.ExecuteAsync(
                inner => WaitForeverAsync(request, inner), token)),
            TestToken);

        _clock.Advance(TimeSpan.FromSeconds(1));

        await Assert.ThrowsAsync<TimeoutRejectedException>(async () => await running);
    }

    [Fact]
    public async Task ResilienceOptions_apply_to_all_requests_and_can_vary_by_request_name()
    {
        await using ServiceProvider services = new ServiceCollection()
            .AddCatga()
            .AddSingleton<TimeProvider>(_clock)
            .Configure<ResilienceOptions>(options =>
            {
                options.Retry.MaxRetryAttempts = 1;
                options.Retry.Delay = TimeSpan.Zero;
                options.Timeout.TimeoutGenerator = arguments => new ValueTask<TimeSpan>(
                    TimeSpan.FromSeconds(arguments.Context.OperationKey == nameof(Wait) ? 5 : 1));
            })
            .BuildServiceProvider();
        DateTimeOffset start = _clock.GetUtcNow();

        Task<CatgaResult<int>> running = services.GetRequiredService<ISender>().SendAsync(new Wait(), TestToken).AsTask();
        while (!running.IsCompleted)
        {
            _clock.Advance(TimeSpan.FromMilliseconds(10));
            await Task.Yield();
        }

        // The two attempts have five seconds each.
        Assert.Equal(CatgaErrorCodes.TimedOut, (await running).Error?.Code);
        Assert.True(_clock.GetUtcNow() - start >= TimeSpan.FromSeconds(10));
    }

    private static async ValueTask<CatgaResult<string>> WaitForeverAsync(Pay request, CancellationToken cancellationToken)
    {
        await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        return $"{request}";
    }

    private static IOptions<ResilienceOptions> WithoutDelay()
    {
        ResilienceOptions options = new();
        options.Retry.Delay = TimeSpan.Zero;
        return Options.Create(options);
    }

    private DelegateNext<Pay, string> Next(Func<int, CatgaResult<string>> handle) => new(_ => handle(++_attempts));

    private sealed record Pay;

    public sealed record Wait : ICommand<int>;

    [Retry]
    [Timeout]
    internal sealed class WaitHandler : IRequestHandler<Wait, int>
    {
        public async ValueTask<CatgaResult<int>> HandleAsync(Wait request, CancellationToken cancellationToken)
        {
            await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
            return 0;
        }
    }
}
