namespace Catga.TestKit.Processes;

/// <summary>
/// Nodes without a configured secret keep one among the data of the user who runs them. Those of the tests, and the
/// processes that tests start, keep it beside the tests instead of in the home folder.
/// </summary>
public sealed class UserFolder
{
    /// <summary>Where programs on Linux look for the folder of a user's data.</summary>
    public const string Variable = "XDG_DATA_HOME";

    /// <summary>Chooses the folder before the first test runs.</summary>
    public UserFolder() =>
        Environment.SetEnvironmentVariable(Variable, Path.Combine(AppContext.BaseDirectory, "user-data"));
}
