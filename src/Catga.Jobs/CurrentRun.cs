using Catga.Cluster;
using Catga.Dispatch;
using Catga.Jobs.Planning;
using Catga.Jobs.Running;

namespace Catga.Jobs;

/// <summary>The run that the handler belongs to. A handler can take it in its constructor.</summary>
/// <remarks>The value follows the flow of the call, so one instance serves the whole container.</remarks>
[NeedsCall(typeof(IJobScheduler), "AddJobs()")]
public sealed class CurrentRun
{
    private const int LongestText = 200;

    private readonly CommandScope _commands;

    /// <summary>Creates an object that belongs to no run, for tests of a handler.</summary>
    public CurrentRun() => _commands = new();

    internal CurrentRun(CommandScope commands) => _commands = commands;

    /// <summary>The id of the run. It is the same on every attempt, so other services can recognize a repeat.</summary>
    /// <value>Null if the command was sent directly.</value>
    public Guid? Id => Active?.Run.Id;

    /// <summary>Which attempt this is. Attempts that a normal stop of the process has ended do not count.</summary>
    /// <value>1 for the first attempt, and if the command was sent directly.</value>
    public int Attempt => Active?.Run.Starts ?? 1;

    private ActiveRun? Active => (ActiveRun?)_commands.Context.Run;

    /// <summary>Reports how far the work is. The call is cheap, and others see the value within two seconds.</summary>
    /// <param name="percent">0 to 100. Other values count as the nearest of these.</param>
    /// <param name="text">What the handler does at the moment. Only 200 characters are kept.</param>
    public void Report(int percent, string? text = null) =>
        Active?.Progress = new(int.Clamp(percent, 0, 100), text is null ? null : Texts.Cut(text, LongestText));
}
