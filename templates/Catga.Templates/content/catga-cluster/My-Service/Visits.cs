using Catga.Store;

namespace My_Service;

/// <summary>Counts a visit of a page.</summary>
public sealed record CountVisit(string Page) : ICommand<Visits>;

/// <summary>Asks how often a page was visited.</summary>
public sealed record GetVisits(string Page) : IQuery<Visits>;

public sealed record Visits(string Page, int Count);

/// <summary>Runs in a transaction on the leader, whichever node got the command.</summary>
internal sealed class CountVisitHandler(IStoreTransaction store) : IRequestHandler<CountVisit, Visits>
{
    public ValueTask<CatgaResult<Visits>> HandleAsync(CountVisit request, CancellationToken cancellationToken)
    {
        int count = store.Get<int>($"visits/{request.Page}") + 1;
        store.Put($"visits/{request.Page}", count);
        return new(new Visits(request.Page, count));
    }
}

/// <summary>Runs on every node, and sees all visits that were counted before.</summary>
internal sealed class GetVisitsHandler(IStoreReader store) : IRequestHandler<GetVisits, Visits>
{
    public ValueTask<CatgaResult<Visits>> HandleAsync(GetVisits request, CancellationToken cancellationToken) =>
        new(new Visits(request.Page, store.Get<int>($"visits/{request.Page}")));
}
