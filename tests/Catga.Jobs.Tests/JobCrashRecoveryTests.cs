using Catga.Messaging;
using Catga.TestKit.Clocks;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Tests;

/// <summary>A process starts and finds three runs that were interrupted by the crash of an earlier process.</summary>
public sealed class JobCrashRecoveryTests : IAsyncDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly HandlerCallRecorder _callLog = new();
    private readonly IHost _host;

    public JobCrashRecoveryTests()
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<TimeProvider>(_clock).AddSingleton(_callLog).AddCallLogHandlers().AddJobs().AddHealthChecks();
        _host = builder.Build();
    }

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync(CancellationToken.None);
        _host.Dispose();
    }

    [Fact]
    public async Task After_one_crash_a_long_run_does_not_hold_the_others_up()
    {
        await StartAsync(starts: 1);

        await Poll.UntilAsync("all three runs", () => _callLog.Count("wait") == 3);

        Assert.False(_callLog.Release.Task.IsCompleted);
    }

    [Fact]
    public async Task After_two_crashes_interrupted_runs_execute_one_at_a_time()
    {
        await StartAsync(starts: 2);
        await Poll.UntilAsync("the first run", () => _callLog.Count("wait") > 0);

        _clock.Advance(TimeSpan.FromMinutes(2));
        int atOnce = _callLog.Count("wait");
        _callLog.Release.SetResult();
        await Poll.AdvanceUntilAsync(_clock.Advance, TimeSpan.FromSeconds(1), () => _callLog.Count("wait") == 3);

        Assert.Equal(1, atOnce);
    }

    private async Task StartAsync(int starts)
    {
        IEnumerable<JobRun> runs = Enumerable.Range(0, 3).Select(_ => new JobRun
        {
            Id = Guid.NewGuid(),
            Job = "",
            Message = _host.Services.GetRequiredService<IMessageRegistry>().GetName(typeof(Wait)),
            Content = "{}",
            DueAt = _clock.GetUtcNow(),
            StartAt = _clock.GetUtcNow(),
            State = JobRunState.Running,
            Starts = starts,
        });
        Assert.True(await _host.Services.GetRequiredService<IRunStore>().SaveAsync(new() { Runs = [.. runs] }, TestToken));
        await _host.StartAsync(TestToken);
    }
}
