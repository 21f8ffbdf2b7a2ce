static class Results
{
    public static bool IsFailure<T>(CatgaResult<T> result) =>
        !result.IsSuccess || result.Value is IErrorOr { IsError: true };

    public static CatgaResult<T> Success<T>(Receipt receipt) => CatgaResult<T>.Success((T)(
        typeof(T) == typeof(Unit) ? Unit.Value
        : typeof(T) == typeof(Receipt) ? receipt
        : (object)(ErrorOr<Receipt>)receipt));

    public static CatgaResult<T> Failure<T>(Ending ending) => ending switch
    {
        Ending.Error => CatgaError.Conflict("The handler refused."),
        Ending.ForeignError => CatgaResult<T>.Success((T)(object)(ErrorOr<Receipt>)Error.Unauthorized()),
        _ => throw new HandlerException(),
    };

    public static string Describe<T>(CatgaResult<T> result) => !result.IsSuccess
        ? $"error {result.Error!.Code}"
        : result.Value switch
        {
            ErrorOr<Receipt> foreign => foreign.IsError ? "ErrorOr failure" : $"success {foreign.Value}",
            Receipt receipt => $"success {receipt}",
            _ => "success",
        };

    // The derived type of a cancellation depends on which call notices the token first.
    public static string Describe(Exception failure) =>
        $"throws {(failure is OperationCanceledException ? "OperationCanceledException" : failure.GetType().Name)} {WarningLog.FindCode(failure.Message)}".TrimEnd();
}

class HandlerException : Exception;
