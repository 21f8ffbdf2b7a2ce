using Catga.Cluster;
using Mediator;

namespace MediatorNode;

/// <summary>Every node rejects this message if it has a tenant, which forwarding would lose.</summary>
[ForwardToLeader]
public sealed record ReserveItem(string Item) : ICommand
{
    internal string? Tenant { get; init; }
}

public sealed class ReserveItemHandler : ICommandHandler<ReserveItem>
{
    public ValueTask<Unit> Handle(ReserveItem command, CancellationToken cancellationToken) => default;
}
