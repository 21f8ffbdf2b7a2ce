namespace Catga.Raft.Tests.Simulation;

/// <summary>The outcome of an applied command.</summary>
public enum AppliedCommandOutcome
{
    /// <summary>The command took effect.</summary>
    Counted,

    /// <summary>The command had already taken effect, so its stored reply is returned.</summary>
    Repeated,

    /// <summary>
    /// The command is too old to tell whether it took effect. It has no effect now and gets no response.
    /// </summary>
    Forgotten,

    /// <summary>
    /// The state that the command was based on has changed. It has no effect and must be created again.
    /// </summary>
    Conflicted,
}
