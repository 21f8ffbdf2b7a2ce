using System.Globalization;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;

namespace Catga.Jobs;

/// <summary>The run that the current handler is executing. Inject it into the handler's constructor.</summary>
/// <remarks>The value flows with the asynchronous call, so one instance serves the whole container.</remarks>
[RequiresRegistration(typeof(IJobScheduler), "AddJobs()")]
public sealed class CurrentRun
{
    private const int MaxTextLength = 200;

    // RetryBehavior reads this detail.
    private const string HoldDetail = "catga.hold";

    private static readonly TimeSpan MinHold = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxHold = TimeSpan.FromDays(1);

    private readonly CommandScope _commands;

    /// <summary>Creates an instance without a run, for handler tests.</summary>
    public CurrentRun() => _commands = new();

    internal CurrentRun(CommandScope commands) => _commands = commands;

    /// <summary>The run ID. It is the same for every attempt, so other services can detect duplicates.</summary>
    /// <value>Null if the command was sent directly. For a timer, the value depends on its time and command.</value>
    public Guid? Id => Run is { } run ? TenantRuns.FindChosenId(run) ?? RunIds.OfWork(run) : null;

    /// <summary>The attempt number. Attempts interrupted by a graceful shutdown do not count.</summary>
    /// <value>1 for the first attempt, and if the command was sent directly.</value>
    public int Attempt => Run?.Starts ?? 1;

    /// <summary>The run, as it was stored when the attempt began; null if the command was sent directly.</summary>
    internal JobRun? Run => Active?.Run;

    /// <summary>The run that the scheduler's calls belong to. Its handler can make them through a command.</summary>
    internal ActiveRun? Active => (_commands.Context.Run ?? _commands.Context.SendingRun) switch
    {
        string remote => ActiveRun.Read(remote),
        var local => (ActiveRun?)local,
    };

    /// <summary>Reports progress. The call is inexpensive, and the value becomes visible within two seconds.</summary>
    /// <param name="percent">0 to 100. Other values are clamped to this range.</param>
    /// <param name="text">What the handler is currently doing. Truncated to 200 characters.</param>
    public void Report(int percent, string? text = null) =>
        Active?.Progress =
            new(int.Clamp(percent, 0, 100), text is null ? null : TextTruncation.Cut(text, MaxTextLength));

    /// <summary>
    /// Pauses the run's queue on all replicas for some time after this attempt, for example after HTTP status 429. If
    /// the attempt fails, it does not count, and the run goes behind the runs that are waiting.
    /// </summary>
    /// <remarks>
    /// If the command was sent directly, this method only returns the error. After a crash, a hold can last 15 seconds
    /// longer.
    /// </remarks>
    /// <param name="time">How long to pause. Values are clamped to the range from 1 second to 1 day.</param>
    /// <returns>
    /// A <see cref="CatgaErrorCodes.Unavailable"/> error for the handler to return. An event handler throws it in a
    /// <see cref="CatgaException"/>. If the queue is held, <c>[Retry]</c> does not retry this error.
    /// </returns>
    public CatgaError HoldQueue(TimeSpan time)
    {
        time = new(long.Clamp(time.Ticks, MinHold.Ticks, MaxHold.Ticks));
        CatgaError error = CatgaError.Unavailable($"The command cannot run now. Try again in {time:c}.");
        if (Active is not { } active)
            return error;

        if (!(active.Hold > time))
            active.Hold = time;
        return error with { Details = new Dictionary<string, IReadOnlyList<string>> { [HoldDetail] = [$"{time:c}"] } };
    }

    /// <summary>Returns the time of an error from <see cref="HoldQueue"/>; null for any other error.</summary>
    internal static TimeSpan? FindHold(CatgaError? error) => error?.Details?.GetValueOrDefault(HoldDetail) is [var text]
        && TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan time) && time <= MaxHold
            ? time
            : null;
}
