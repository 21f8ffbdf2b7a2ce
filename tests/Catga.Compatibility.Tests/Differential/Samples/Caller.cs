using Microsoft.EntityFrameworkCore.Storage;

/// <summary>The code outside all handlers, such as an endpoint.</summary>
static class Caller
{
    public static async Task RunAsync(Books books, StepRunner steps, Journal journal)
    {
        CallerTransaction ending = journal.Scenario.Transaction;
        if (ending == CallerTransaction.None)
        {
            await RunStepsAsync();
            return;
        }

        await books.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using IDbContextTransaction transaction = await books.Database.BeginTransactionAsync();
            await RunStepsAsync();
            bool hasEnded = await TryAsync(
                "end of transaction",
                () => ending == CallerTransaction.Committed ? transaction.CommitAsync() : transaction.RollbackAsync());
            if (!hasEnded || ending == CallerTransaction.RolledBack)
                journal.Expected.NoteRollback();
        });

        async Task RunStepsAsync()
        {
            foreach (Step step in journal.Scenario.Steps)
                await TryAsync($"{step.Number}", () => steps.RunAsync([step], CancellationToken.None));

            IEnumerable<string> tracked = books.ChangeTracker.Entries()
                .Where(each => each.Entity is Account or Entry or StockItem)
                .Select(each => $"{each.Entity}, {each.State}");
            foreach (string entity in tracked.Order(StringComparer.Ordinal))
                journal.Observe("tracked", entity);
        }

        async Task<bool> TryAsync(string source, Func<Task> action)
        {
            Exception? failure = await Record.ExceptionAsync(action);
            if (failure is not null)
                journal.Observe(source, Results.Describe(failure));
            return failure is null;
        }
    }
}
