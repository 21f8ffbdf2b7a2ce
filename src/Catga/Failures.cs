namespace Catga;

/// <summary>Describes exceptions for operators, in the history of a job or beside a failed message.</summary>
internal static class Failures
{
    /// <summary>The detail of an error that has the full name of the exception's type.</summary>
    internal const string ExceptionType = "exceptionType";

    private const string HandlerKey = "Catga.Handler";
    private const string UnavailableKey = "Catga.Unavailable";

    /// <summary>Returns each exception's type and message, plus its cause if the message omits that.</summary>
    internal static string Describe(Exception thrown) =>
        thrown.Data[HandlerKey] is string handler ? $"{handler}: {Explain(thrown)}" : Explain(thrown);

    /// <summary>Records which of several handlers has failed. The exception keeps its type.</summary>
    internal static Exception Of(Type handler, Exception thrown)
    {
        if (!thrown.Data.IsReadOnly && thrown is not AggregateException)
            thrown.Data[HandlerKey] = ShortName(handler);

        return thrown;
    }

    /// <summary>Records that the database was unreachable, so that the command has saved nothing.</summary>
    /// <remarks>The exception keeps its type, which applications catch. Only the HTTP response changes.</remarks>
    internal static void MarkUnavailable(Exception thrown) => thrown.Data[UnavailableKey] = true;

    /// <summary>Returns the error for an exception with that mark; otherwise, null.</summary>
    internal static CatgaError? FindUnavailable(Exception thrown) => thrown.Data.Contains(UnavailableKey)
        ? CatgaError.Unavailable("The database is unreachable. Nothing was saved; try again.")
        : null;

    internal static string? FindHandler(Exception thrown) => thrown.Data[HandlerKey] as string;

    /// <summary>Returns the name of a class without its namespace and the number of its type parameters.</summary>
    internal static string ShortName(Type type) => type.Name.Split('`')[0];

    private static string Explain(Exception thrown) => thrown switch
    {
        AggregateException several => string.Join("; ", several.Flatten().InnerExceptions.Select(Describe)),
        CatgaException { Error.Code: CatgaErrorCodes.HandlerFailed } elsewhere => elsewhere.Error.Message,
        { InnerException: { } cause } when !thrown.Message.Contains(cause.Message, StringComparison.Ordinal) =>
            $"{thrown.GetType().Name}: {thrown.Message} ({Describe(cause)})",
        _ => $"{thrown.GetType().Name}: {thrown.Message}",
    };
}
