namespace Catga.Dashboard.Lists;

/// <summary>Runs or messages that operators can search, open and change.</summary>
internal interface IRunOrMessageList
{
    /// <summary>The maximum number of items in one page of a list.</summary>
    const int PartSize = 50;

    /// <summary>Reads one page of the items that a search finds.</summary>
    ValueTask<CatgaResult<SearchResultPage>> FindAsync(ListSearch search, CancellationToken cancellationToken);

    /// <summary>Reads the details of one item, or returns a not-found error.</summary>
    ValueTask<CatgaResult<ListItemDetails>> OpenAsync(Guid id, CancellationToken cancellationToken);

    /// <summary>Changes all items that a search finds, reports their number so far, and returns it.</summary>
    ValueTask<CatgaResult<int>> ChangeAsync(
        OperatorAction action, ListSearch search, Action<int> report, CancellationToken cancellationToken);

    /// <summary>Returns the actions that are available for items in a state.</summary>
    IReadOnlyList<OperatorAction> FindActs(ItemState state);

    /// <summary>Returns the actions that are available for all items that a search finds.</summary>
    IReadOnlyList<OperatorAction> FindActs(ListSearch search) => search.State is { } state ? FindActs(state) : [];
}

/// <summary>What an operator can do with a run or a message.</summary>
internal enum OperatorAction
{
    Retry,
    Stop,
    Discard,
    Start,
    Retire,
}

/// <summary>The state of a run or a message.</summary>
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
