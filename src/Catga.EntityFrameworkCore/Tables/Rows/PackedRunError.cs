namespace Catga.EntityFrameworkCore.Tables;

/// <summary>The error column of <see cref="JobRunRow"/>, to whose table no columns can be added.</summary>
internal sealed record PackedRunError(string? Error, string? StackTrace, string? TraceParent)
{
    private const string Separator = "\n\u001e";

    internal static PackedRunError Parse(string? column)
    {
        string[]? parts = column?.Split(Separator);
        return new(
            parts?[0],
            parts is [_, .., { Length: > 0 } stackTrace, _] ? stackTrace : null,
            parts is [_, _, .., { Length: > 0 } traceParent] ? traceParent : null);
    }

    internal string? Format() => Error is null ? null : StorableText.Clean(
        (StackTrace ?? TraceParent) is null ? Error : string.Join(Separator, Error, StackTrace, TraceParent));
}
