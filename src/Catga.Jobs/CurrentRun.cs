using Catga.Cluster;
using Catga.Dispatch;
using Catga.Jobs.Planning;
using Catga.Jobs.Running;

namespace Catga.Jobs;

/// <summary>The run that the current handler is executing. Inject it into the handler's constructor.</summary>
/// <remarks>The value flows with the asynchronous call, so one instance serves the whole container.</remarks>
[NeedsCall(typeof(IJobScheduler), "AddJobs()")]
public sealed class CurrentRun
{
    private const int LongestText = 200;

    private readonly CommandScope _commands;

    /// <summary>Creates an instance without a run, for handler tests.</summary>
    public CurrentRun() => _commands = new();

    internal CurrentRun(CommandScope commands) => _commands = commands;

    /// <summary>The run ID. It is the same for every attempt, so other services can detect duplicates.</summary>
    /// <value>Null if the command was sent directly.</value>
    public Guid? Id => Active?.Run.Id;

    /// <summary>The attempt number. Attempts interrupted by a graceful shutdown do not count.</summary>
    /// <value>1 for the first attempt, and if the command was sent directly.</value>
    public int Attempt => Active?.Run.Starts ?? 1;

    private ActiveRun? Active => (ActiveRun?)_commands.Context.Run;

    /// <summary>Reports progress. The call is inexpensive, and the value becomes visible within two seconds.</summary>
    /// <param name="percent">0 to 100. Other values are clamped to this range.</param>
    /// <param name="text">What the handler is currently doing. Truncated to 200 characters.</param>
    public void Report(int percent, string? text = null) =>
        Active?.Progress = new(int.Clamp(percent, 0, 100), text is null ? null : Texts.Cut(text, LongestText));
}
