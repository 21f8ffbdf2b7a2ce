namespace OrderSystem.Hosting;

/// <summary>The exit codes of the process.</summary>
internal static class ExitCode
{
    public const int Stopped = 0;
    public const int NotStarted = 1;
    public const int WrongCommandLine = 2;
    public const int CommandFailed = 3;

    /// <summary>The node had a fatal error, and the service manager should start the process again.</summary>
    public const int NodeFailed = 4;
}
