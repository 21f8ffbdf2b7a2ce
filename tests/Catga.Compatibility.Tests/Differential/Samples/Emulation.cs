using System.Collections.Immutable;
using System.Reflection;

/// <summary>Produces the <see cref="IntendedChanges"/> on the previous release. Otherwise, it does nothing.</summary>
/// <remarks>
/// For each change, add a method that checks <see cref="IsEnabled"/> and updates <see cref="Applied"/>. Call it where
/// the application reaches the change.
/// </remarks>
class Emulation(Journal journal)
{
    /// <summary>The changes that the scenario has reached.</summary>
    public IntendedChanges Applied { get; private set; }

    private bool IsEnabled => journal.Scenario.EmulatesChanges;

    /// <summary>Ends an attempt that has succeeded after its token was canceled.</summary>
    public CatgaResult<T> RejectCanceledSuccess<T>(CatgaResult<T> result, CancellationToken cancellationToken)
    {
        if (!IsEnabled || Results.IsFailure(result) || !cancellationToken.IsCancellationRequested)
            return result;

        Applied |= IntendedChanges.CanceledSuccessThrows;
        throw new OperationCanceledException(cancellationToken);
    }

    /// <summary>Sorts the stored messages by the last <c>Enqueue</c> calls with their texts.</summary>
    public ImmutableArray<string> SortMessages(ImmutableArray<string> messages, Func<string, string> findText)
    {
        if (!IsEnabled)
            return messages;

        List<string> unmatched = [.. messages];
        ImmutableArray<string> sorted = [];
        foreach (string text in Enumerable.Reverse(journal.Announcements))
        {
            if (unmatched.Find(message => findText(message) == text) is { } stored && unmatched.Remove(stored))
                sorted = [stored, .. sorted];
        }

        sorted = [.. unmatched, .. sorted];
        if (!sorted.SequenceEqual(messages))
            Applied |= IntendedChanges.MessagesKeepTheirOrder;
        return sorted;
    }

    /// <summary>Makes the release stop watching the entities that a rollback has tracked again.</summary>
    public void KeepEntitiesOfCaller(Books books)
    {
        const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;
        if (!IsEnabled || typeof(DbContext).GetField(nameof(books.SavingChanges), Private)!.GetValue(books) is not Delegate saving
            || saving.GetInvocationList().FirstOrDefault(each => each.Target?.GetType().Name == "DetachedEntityMonitor") is not { } check)
        {
            return;
        }

        MethodInfo forget = check.Target!.GetType().GetMethod("Forget", Private)!;
        foreach (var entry in books.ChangeTracker.Entries().ToArray())
        {
            if (forget.Invoke(check.Target, [entry.Entity]) is not null)
                Applied |= IntendedChanges.CallerKeepsItsEntities;
        }
    }
}
