using Catga.Store.Commands;

namespace Catga.Store;

/// <summary>
/// Provides the operator commands <c>backup</c>, <c>restore</c>, <c>recover</c>, <c>members</c> and <c>status</c>. Add
/// them to an application with one call at the beginning of the program.
/// </summary>
public static class OperatorCommands
{
    /// <summary>
    /// Runs the command specified by the first argument. Writes results to standard output and errors to standard
    /// error.
    /// </summary>
    /// <remarks>
    /// The node's secret, address, name and folder come from the <c>Cluster</c> configuration section. Command-line
    /// options can override all of them except the secret, because any user on the machine can read a command line.
    /// </remarks>
    /// <param name="arguments">The command-line arguments.</param>
    /// <param name="configuration">
    /// The configuration of the application. Default: what <c>WebApplication.CreateBuilder</c> reads from the settings
    /// files and the environment.
    /// </param>
    /// <returns>
    /// The exit code: 0 if the command succeeded, 2 if an option or setting is invalid, or 3 if the command failed.
    /// Null if the first argument is not a command, in which case the application should start normally.
    /// </returns>
    /// <example>
    /// <code>
    /// if (await OperatorCommands.TryRunAsync(args) is { } exitCode)
    ///     return exitCode;
    /// </code>
    /// </example>
    public static Task<int?> TryRunAsync(string[] arguments, IConfiguration? configuration = null)
    {
        ArgumentNullException.ThrowIfNull(arguments);
        return OperatorConsole.TryRunAsync(
            arguments,
            () => configuration ?? WebApplication.CreateSlimBuilder().Configuration,
            Console.Out,
            Console.Error);
    }
}
