namespace Catga.Raft.Tests.Simulation;

/// <summary>A bug that random seeds rarely expose, so a scripted scenario checks it.</summary>
/// <param name="Name">The name of the bug.</param>
/// <param name="Planted">Runs the scenario with the bug, and returns the violation.</param>
/// <param name="Right">Runs the same scenario without the bug, which must find no violation.</param>
internal sealed record ScriptedBugCase(string Name, Func<string?> Planted, Func<string?> Right)
{
    public static ScriptedBugCase ByRules(string name, RaftSafetyPolicy broken, Func<RaftSafetyPolicy, string?> history) =>
        new(name, () => history(broken), () => history(new RaftSafetyPolicy()));

    public override string ToString() => Name;
}
