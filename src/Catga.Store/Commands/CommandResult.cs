namespace Catga.Store.Commands;

/// <summary>How a command ended: the exit code of the process, and the lines for the operator.</summary>
internal sealed record CommandResult(int ExitCode, IEnumerable<string> Lines)
{
    public const int Succeeded = 0;
    public const int WrongCommandLine = 2;
    public const int Failed = 3;

    /// <summary>An option or a setting is wrong, so the command did not begin.</summary>
    public static implicit operator CommandResult(CatgaError mistake) => new(WrongCommandLine, [mistake.Message]);

    public static CommandResult Success(params IEnumerable<string> lines) => new(Succeeded, lines);

    public static CommandResult Failure(string reason) => new(Failed, [reason]);
}
