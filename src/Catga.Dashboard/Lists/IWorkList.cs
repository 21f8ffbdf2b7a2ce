namespace Catga.Dashboard.Lists;

/// <summary>Runs or messages that operators can search, open and change.</summary>
internal interface IWorkList
{
    /// <summary>How many items one part of a list has at most.</summary>
    const int PartSize = 50;

    /// <summary>Reads one part of the items that a search finds.</summary>
    ValueTask<CatgaResult<ListPart>> FindAsync(ListSearch search, CancellationToken cancellationToken);

    /// <summary>Reads all that is known about one item, or says that it was not found.</summary>
    ValueTask<CatgaResult<OpenedItem>> OpenAsync(Guid id, CancellationToken cancellationToken);

    /// <summary>Changes all items that a search finds, and returns their number.</summary>
    ValueTask<CatgaResult<int>> ChangeAsync(Act act, ListSearch search, CancellationToken cancellationToken);

    /// <summary>Says what operators can do with the items that have a state.</summary>
    IReadOnlyList<Act> FindActs(ItemState state);
}

/// <summary>What an operator can do with a run or a message.</summary>
internal enum Act
{
    Retry,
    Stop,
    Discard,
    Start,
    Retire,
}

/// <summary>What has become of a run or a message.</summary>
internal enum ItemState
{
    Failed,
    Retried,
    Running,
    Waiting,
    Succeeded,
    Stopped,
    Skipped,
    Missed,
}
