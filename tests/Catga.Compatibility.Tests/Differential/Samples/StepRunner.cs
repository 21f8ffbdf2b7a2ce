/// <summary>Runs the steps of a caller, a handler, or a behavior.</summary>
/// <remarks>
/// Catga treats a handler differently if one of its services catches exceptions or reads IsCancellationRequested. That
/// code is in static classes, so the handlers count as code that only passes its token on.
/// </remarks>
class StepRunner(Books books, ISender sender, IOutbox outbox, IJobScheduler jobs, Journal journal)
{
    private static readonly DateTimeOffset Later = new(2100, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Returns a response, or null if a nested command failed and its sender must fail too.</summary>
    public async Task<Receipt?> RunAsync(IEnumerable<Step> steps, CancellationToken cancellationToken)
    {
        Entry? added = null;
        foreach (Step step in steps)
        {
            string name = $"{journal.Attempt}{step.Number}";
            if (step.Kind == StepKind.Insert)
                books.Add(added = new Entry { Name = name });
            else if (step.Kind != StepKind.Send)
                await RunAsync(step, name, $"{name} #{added?.Id ?? 0}", cancellationToken);
            else if (!await Sending.SendAsync(sender, journal, step, cancellationToken))
                return null;
        }

        return new(journal.Attempt, added?.Id ?? 0, added);
    }

    private async Task RunAsync(Step step, string name, string text, CancellationToken cancellationToken)
    {
        switch (step.Kind)
        {
            case StepKind.Update:
                if (await books.Accounts.FindAsync([step.Account], cancellationToken) is { } account)
                    account.Total += step.Number;
                break;
            case StepKind.ExecuteUpdate:
                await books.Accounts.Where(each => each.Id == step.Account).ExecuteUpdateAsync(
                    update => update.SetProperty(each => each.Total, each => each.Total + step.Number),
                    cancellationToken);
                break;
            case StepKind.Delete:
                if (await books.Accounts.FindAsync([3], cancellationToken) is { } closed)
                    books.Remove(closed);
                break;
            case StepKind.RaiseEvent:
                // Only one entity has events, because the order of tracked entities is undefined.
                (await books.Accounts.FindAsync([1], cancellationToken))!.Events
                    .Add(new InvoiceRequested(name, IsAnnounced: step.Number % 2 == 0));
                break;
            case StepKind.Save:
                journal.Observe($"{step.Number}", $"saved {await books.SaveChangesAsync(cancellationToken)}");
                break;
            case StepKind.Query:
                int sum = await books.Accounts.SumAsync(each => each.Total, cancellationToken);
                int entries = await books.Entries.CountAsync(cancellationToken);
                journal.Observe($"{step.Number}", $"sum {sum}, {entries} entries");
                break;
            case StepKind.Clear:
                books.ChangeTracker.Clear();
                break;
            case StepKind.EnqueueEvent:
                outbox.Enqueue(new Announced(text));
                break;
            case StepKind.EnqueueJob:
                (await jobs.EnqueueAsync(new Remind(text), id: null, cancellationToken)).GetValueOrThrow();
                break;
            case StepKind.ScheduleJob:
                (await jobs.SendAtAsync(new Remind(text), Later, id: null, cancellationToken)).GetValueOrThrow();
                break;
            case StepKind.Cancel:
                journal.Cancellation.Cancel();
                break;
            case StepKind.CancelAndThrow:
                journal.Cancellation.Cancel();
                cancellationToken.ThrowIfCancellationRequested();
                break;
            case StepKind.Parse:
                books.AddRange(LineParser.Parse(name, journal.Cancellation, cancellationToken));
                break;
        }
    }
}

static class LineParser
{
    public static List<Entry> Parse(string name, CancellationTokenSource source, CancellationToken cancellationToken)
    {
        List<Entry> lines = [];
        while (lines.Count < 4 && !cancellationToken.IsCancellationRequested)
        {
            lines.Add(new() { Name = $"line {lines.Count + 1} of {name}" });
            if (lines.Count == 2)
                source.Cancel();
        }

        return lines;
    }
}
