using Catga.Store.Commands;

namespace Catga.Store;

/// <summary>
/// The commands for operators: <c>backup</c>, <c>restore</c>, <c>recover</c>, <c>members</c> and <c>status</c>. One
/// call at the beginning of the program adds them to an application.
/// </summary>
public static class OperatorCommands
{
    /// <summary>
    /// Runs the command that the first argument names. The result goes to the standard output, and an error to the
    /// standard error output.
    /// </summary>
    /// <remarks>
    /// The secret, the address, the name and the folder of the node come from the section <c>Cluster</c> of the
    /// configuration. Options of the command replace all of them except the secret, because every user of the machine
    /// can read a command line.
    /// </remarks>
    /// <param name="arguments">The arguments of the program.</param>
    /// <param name="configuration">
    /// The configuration of the application. Default: what <c>WebApplication.CreateBuilder</c> reads from the settings
    /// files and the environment.
    /// </param>
    /// <returns>
    /// The exit code: 0 if the command succeeded, 2 if an option or a setting is wrong, and 3 if the command failed.
    /// Null if the first argument names no command, so that the application starts.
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
