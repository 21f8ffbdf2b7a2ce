static class Sending
{
    /// <summary>Sends the command of a step. Returns false if the sending handler must return an error.</summary>
    public static async Task<bool> SendAsync(
        ISender sender, Journal journal, Step step, CancellationToken cancellationToken)
    {
        CommandPlan plan = step.Command!;
        bool continues = plan.IsFailureIgnored || journal.Sends.Count == 0;
        object command = Commands.Create(plan, journal.MessageIds.GetOrAdd(step.Number, _ => Guid.NewGuid()));
        journal.Sends.Push(new(step));
        try
        {
            for (int sends = plan.IsSentTwice ? 2 : 1; sends > 0; sends--)
            {
                try
                {
                    if (!await SendOnceAsync() && !continues)
                        return false;
                }
                catch (Exception failure)
                {
                    journal.Observe($"{step.Number}", Results.Describe(failure));
                    if (!continues)
                        throw;
                }
            }

            return true;
        }
        finally
        {
            journal.Sends.Pop();
        }

        Task<bool> SendOnceAsync()
        {
            CancellationToken token =
                journal.Sends.Count == 1 ? (journal.Cancellation = new()).Token : cancellationToken;
            return command switch
            {
                IRequest<Receipt> request => ObserveAsync(sender.SendAsync(request, token)),
                IRequest<Unit> request => ObserveAsync(sender.SendAsync(request, token)),
                _ => ObserveAsync(sender.SendAsync((IRequest<ErrorOr<Receipt>>)command, token)),
            };
        }

        async Task<bool> ObserveAsync<T>(ValueTask<CatgaResult<T>> sending)
        {
            CatgaResult<T> result = await sending;
            journal.Observe($"{step.Number}", Results.Describe(result));
            return !Results.IsFailure(result);
        }
    }
}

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
        $"throws {(failure is OperationCanceledException ? "OperationCanceledException" : failure.GetType().Name)}";
}

class HandlerException : Exception;
