using System.Text.Json.Serialization;
using Catga.Cluster;
using Mediator;

namespace MediatorNode;

/// <summary>A query for the leader, whose ID is not a part of its JSON.</summary>
[ForwardToLeader]
public sealed record EchoId : IQuery<Guid>, Catga.IIdentified
{
    [JsonIgnore]
    public Guid MessageId { get; init; }
}

public sealed class EchoIdHandler : IQueryHandler<EchoId, Guid>
{
    public ValueTask<Guid> Handle(EchoId query, CancellationToken cancellationToken) => new(query.MessageId);
}
