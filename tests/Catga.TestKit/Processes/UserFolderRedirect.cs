namespace Catga.TestKit.Processes;

/// <summary>
/// Nodes without a configured secret store one in the user's data folder. This class redirects that folder from the
/// home folder to the test folder, also for the processes that tests start.
/// </summary>
public sealed class UserFolderRedirect
{
    /// <summary>Chooses the folder before the first test runs.</summary>
    public UserFolderRedirect()
    {
        foreach ((string name, string value) in VariablesFor(Path.Combine(AppContext.BaseDirectory, "user-data")))
            Environment.SetEnvironmentVariable(name, value);
    }

    /// <summary>The environment variables that make a process use a folder.</summary>
    public static Dictionary<string, string> VariablesFor(string folder) => new(StringComparer.Ordinal)
    {
        ["CATGA_USER_FOLDER"] = folder,

        // Earlier releases know only this variable, which Windows and macOS ignore.
        ["XDG_DATA_HOME"] = folder,
    };
}
