using Catga.Dispatch;

namespace Catga.Cluster;

/// <summary>Provides the leadership term in which the current handler was admitted. A handler can inject it.</summary>
/// <remarks>The value flows with the asynchronous call, so one instance serves the whole container.</remarks>
[RequiresRegistration(typeof(LeadershipScope), RequiresRegistrationAttribute.Cluster)]
public sealed class LeadershipScope
{
    /// <summary>Creates a scope for tests, which changes only through <see cref="Enter"/>.</summary>
    public LeadershipScope() => Commands = new();

    internal LeadershipScope(CommandScope commands) => Commands = commands;

    /// <summary>The leadership term; null outside leader-only handlers and tasks.</summary>
    public LeadershipTerm? LeadershipTerm => Commands.Leadership;

    /// <summary>A token that other systems can use to reject a former leader.</summary>
    /// <exception cref="InvalidOperationException">The handler is not restricted to the leader.</exception>
    public FencingToken FencingToken => (LeadershipTerm ?? throw new InvalidOperationException(
        "No fencing token is available in this scope. Mark the handler [LeaderOnly] or "
        + "[ForwardToLeader].")).FencingToken;

    internal CommandScope Commands { get; }

    /// <summary>Sets the current leadership term until the returned object is disposed.</summary>
    /// <param name="leadershipTerm">The leadership term.</param>
    /// <returns>An object that restores the previous value when disposed.</returns>
    public IDisposable Enter(LeadershipTerm leadershipTerm)
    {
        ArgumentNullException.ThrowIfNull(leadershipTerm);
        Entry entry = new(Commands, Commands.Ambient.Leadership);
        Commands.Ambient = Commands.Ambient with { Leadership = leadershipTerm };
        return entry;
    }

    private sealed class Entry(CommandScope commands, LeadershipTerm? before) : IDisposable
    {
        public void Dispose() => commands.Ambient = commands.Ambient with { Leadership = before };
    }
}
