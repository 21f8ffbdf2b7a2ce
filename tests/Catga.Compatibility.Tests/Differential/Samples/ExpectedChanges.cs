/// <summary>Lists the changes that the database must contain after a scenario.</summary>
/// <remarks>
/// The list depends only on what the application does and which results it sees. It never asks Catga or the change
/// tracker. A change in a command is expected until the application sees a failure that includes it, or discards it.
/// </remarks>
class ExpectedChanges
{
    private readonly List<Change> _changes = [];
    private int _commandStart;
    private int _sends;

    /// <summary>Whether the running code is inside the transaction of a command.</summary>
    public bool IsInCommand { get; private set; }

    /// <summary>Whether the application has called <c>ChangeTracker.Clear</c> during the top-level command.</summary>
    public bool HasCleared { get; private set; }

    /// <summary>Adds a change, unless the caller or a behavior outside the transaction makes it.</summary>
    /// <param name="place">The table, or the row that gets a note.</param>
    /// <param name="name">The name of the new row, or the note.</param>
    /// <param name="entity">The object that has the note.</param>
    public void Add(string place, string name, object? entity = null)
    {
        if (IsInCommand)
            _changes.Add(new(place, name, entity));
    }

    /// <summary>Sends a command.</summary>
    public async ValueTask<CatgaResult<T>> TrackSendAsync<T>(CommandPlan plan, Func<ValueTask<CatgaResult<T>>> send)
    {
        if (_sends++ == 0)
            (_commandStart, HasCleared) = (_changes.Count, false);
        try
        {
            return await TrackAsync(send, entersCommand: plan.Pipeline != Pipeline.BeforeTransaction);
        }
        finally
        {
            _sends--;
        }
    }

    /// <summary>Calls a pipeline or the rest of it. If the call fails, its changes are no longer expected.</summary>
    public async ValueTask<CatgaResult<T>> TrackAsync<T>(
        Func<ValueTask<CatgaResult<T>>> call, bool entersCommand = true)
    {
        (int start, bool wasInCommand) = (_changes.Count, IsInCommand);
        IsInCommand |= entersCommand;
        try
        {
            CatgaResult<T> result = await call();
            if (Results.IsFailure(result))
                Drop(_changes.Skip(start));
            return result;
        }
        catch (Exception failure)
        {
            Drop(_changes.Skip(start), failure);
            throw;
        }
        finally
        {
            IsInCommand = wasInCommand;
        }
    }

    /// <summary>Expects the edits that a conflict has refused. They overwrite those of other copies.</summary>
    /// <returns>The action to call if the save that repeats these edits throws an exception too.</returns>
    public Action NoteClientWins(object entity, Exception conflict)
    {
        string? place = entity is StockItem item ? $"stock {item.Id}" : null;
        Drop(_changes.Where(change => change.Place == place && change.Entity != entity));
        List<Change> repeated = _changes.FindAll(change => change.Entity == entity && change.Failure == conflict);
        repeated.ForEach(change => (change.IsExpected, change.Failure) = (true, null));
        return () => Drop(repeated);
    }

    /// <summary>Makes a failure final, so that <see cref="NoteClientWins"/> doesn't expect its edits.</summary>
    public void Forget(Exception failure) =>
        _changes.FindAll(change => change.Failure == failure).ForEach(change => change.Failure = null);

    public void NoteDiscarded(object entity) => Drop(_changes.Where(change => change.Entity == entity));

    public void NoteClear()
    {
        HasCleared = true;
        Drop(_changes.Skip(_commandStart));
    }

    public void NoteRollback() => Drop(_changes);

    /// <summary>Lists the expected changes that aren't stored.</summary>
    /// <param name="stored">The stored changes. This method removes those that it finds.</param>
    /// <param name="isClosed">Whether account 3 is deleted, together with its notes.</param>
    public List<string> FindLost(List<(string Place, string Name)> stored, bool isClosed) =>
    [
        .. from change in _changes
           where change.IsExpected && !(isClosed && change.Place == "account 3")
           where !stored.Remove((change.Place, change.Name))
           select $"{change.Place}: {change.Name}",
    ];

    private static void Drop(IEnumerable<Change> changes, Exception? failure = null)
    {
        foreach (Change change in changes.Where(change => change.IsExpected))
            (change.IsExpected, change.Failure) = (false, failure);
    }

    private record Change(string Place, string Name, object? Entity)
    {
        public bool IsExpected { get; set; } = true;

        /// <summary>The exception because of which the change is no longer expected.</summary>
        public Exception? Failure { get; set; }
    }
}
