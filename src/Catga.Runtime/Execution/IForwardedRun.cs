namespace Catga.Execution;

/// <summary>A run that the leader must know when the run's handler sends a command from another node.</summary>
internal interface IForwardedRun
{
    /// <summary>Returns what the leader gets as <see cref="HandlerContext.SendingRun"/>.</summary>
    string Describe();
}
