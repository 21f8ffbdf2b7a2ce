namespace Catga;

/// <summary>Describes exceptions for operators, in the history of a job or beside a failed message.</summary>
internal static class Failures
{
    /// <summary>Names the type and the text of each failure. If the text only points to a cause, adds that.</summary>
    internal static string Describe(Exception thrown) => thrown switch
    {
        AggregateException several => string.Join("; ", several.Flatten().InnerExceptions.Select(Describe)),
        { InnerException: { } cause } when !thrown.Message.Contains(cause.Message, StringComparison.Ordinal) =>
            $"{thrown.GetType().Name}: {thrown.Message} ({Describe(cause)})",
        _ => $"{thrown.GetType().Name}: {thrown.Message}",
    };
}
