static class Sending
{
    /// <summary>Sends the command of a step. Returns false if the sending handler must return an error.</summary>
    public static async Task<bool> SendAsync(
        ISender sender, Books books, Journal journal, Step step, CancellationToken cancellationToken)
    {
        CommandPlan plan = step.Command!;
        bool continues = plan.IsFailureIgnored || journal.Sends.Count == 0;
        journal.Sends.Push(new(step));
        try
        {
            for (int sends = plan.IsSentTwice ? 2 : 1; sends > 0; sends--)
            {
                try
                {
                    if (!await SendAndResolveAsync(sender, books, journal, step, cancellationToken) && !continues)
                        return false;
                }
                catch (Exception failure)
                {
                    journal.Observe($"{step.Number}", Results.Describe(failure));
                    if (WarningLog.FindCode(failure.Message) is { } refusal)
                        journal.Warnings.Enqueue(refusal);
                    if (journal.Expected.HasCleared && failure.Message.Contains("has cleared the change tracker", StringComparison.Ordinal))
                        journal.Warnings.Enqueue("Cleared");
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
    }

    private static async Task<bool> SendAndResolveAsync(
        ISender sender, Books books, Journal journal, Step step, CancellationToken cancellationToken)
    {
        CommandPlan plan = step.Command!;
        Command command = Commands.Create(plan, journal.MessageIds.GetOrAdd(step.Number, _ => Guid.NewGuid()));
        command.Number = step.Number;
        journal.SentTypes.Add(command.GetType());
        if (command is Carrying carrying)
            await carrying.FillAsync(books, journal, step, cancellationToken);

        for (int attempt = 1; ; attempt++)
        {
            CancellationToken token =
                journal.Sends.Count == 1 ? (journal.Cancellation = new()).Token : cancellationToken;
            try
            {
                return await (command switch
                {
                    IRequest<Receipt> request => ObserveAsync(request, token),
                    IRequest<Unit> request => ObserveAsync(request, token),
                    _ => ObserveAsync((IRequest<ErrorOr<Receipt>>)command, token),
                });
            }
            catch (DbUpdateConcurrencyException conflict)
                when (Conflicts.CanResolve(conflict, plan.Resolution, attempt))
            {
                journal.Observe($"{step.Number}", Results.Describe(conflict));

                // The caller has seen its command fail, so no success covers what it does with the entries.
                if (journal.Sends.Count == 1)
                    journal.Expected.Forget(conflict);
                if (await Conflicts.ResolveAsync(journal, plan.Resolution, conflict, cancellationToken))
                    return true;
            }
        }

        async Task<bool> ObserveAsync<T>(IRequest<T> request, CancellationToken token)
        {
            CatgaResult<T> result = await journal.Expected.TrackSendAsync(plan, () => sender.SendAsync(request, token));
            journal.Observe($"{step.Number}", Results.Describe(result));
            return !Results.IsFailure(result);
        }
    }
}
