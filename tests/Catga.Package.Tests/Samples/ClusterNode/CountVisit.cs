using System.Text.Json.Serialization;
using Catga;
using Catga.Cluster;
using Catga.Store;

namespace ClusterNode;

/// <summary>Counts a visit.</summary>
internal sealed record CountVisit : ICommand<Visits>;

/// <summary>The number of visits, and the node that counted them.</summary>
internal sealed record Visits(int Count, string Node);

[ForwardToLeader]
[Transactional]
internal sealed class CountVisitHandler(IStoreTransaction store, IConfiguration configuration)
    : IRequestHandler<CountVisit, Visits>
{
    public ValueTask<CatgaResult<Visits>> HandleAsync(CountVisit request, CancellationToken cancellationToken)
    {
        Visits visits = new(store.Get<int>("visits") + 1, configuration["Cluster:NodeId"]!);
        store.Put("visits", visits.Count);
        return new(visits);
    }
}

[JsonSerializable(typeof(CountVisit))]
[JsonSerializable(typeof(Visits))]
[JsonSerializable(typeof(int))]
[JsonSerializable(typeof(Deposit))]
[JsonSerializable(typeof(Account))]
[JsonSerializable(typeof(ErrorOr.ErrorOr<int>))]
internal sealed partial class VisitsJson : JsonSerializerContext;
