static class Attempts
{
    /// <summary>Runs one attempt of the handler of the innermost send.</summary>
    public static async ValueTask<CatgaResult<T>> RunAsync<T>(
        StepRunner steps, Journal journal, CancellationToken cancellationToken)
    {
        RunningSend send = journal.Sends.Peek();
        string sender = journal.Attempt;
        journal.Attempt = $"{sender}{send.Number}.{++send.Attempts}/";
        try
        {
            CatgaResult<T> result = journal.Scenario.ImmediateFailures.TryGetValue(journal.Attempt, out var failure)
                ? Repeat<T>(failure, journal)
                : await HandleAsync<T>(steps, send, cancellationToken);
            if (Results.IsFailure(result))
                Record(result.IsSuccess ? Ending.ForeignError : Ending.Error, exception: null);
            return result;
        }
        catch (Exception exception)
        {
            Record(Ending.Exception, exception);
            throw;
        }
        finally
        {
            journal.Attempt = sender;
        }

        void Record(Ending ending, Exception? exception) => journal.FailedAttempts.Add(new(
            journal.Attempt, send.Command.Pipeline, IsNested: sender != "", ending, exception,
            journal.Cancellation.IsCancellationRequested));
    }

    // A cancellation comes from outside the application, so undoing the attempt doesn't undo it.
    private static CatgaResult<T> Repeat<T>(FailedAttempt failure, Journal journal)
    {
        if (failure.IsCanceled)
            journal.Cancellation.Cancel();
        return failure.Exception is { } exception ? throw exception : Results.Failure<T>(failure.Ending);
    }

    private static async Task<CatgaResult<T>> HandleAsync<T>(
        StepRunner steps, RunningSend send, CancellationToken cancellationToken)
    {
        if (await steps.RunAsync(send.Command.Steps, cancellationToken) is not { } receipt)
            return Results.Failure<T>(Ending.Error);

        return send.Attempts <= send.Command.FailingAttempts
            ? Results.Failure<T>(send.Command.Failure)
            : Results.Success<T>(receipt);
    }
}
