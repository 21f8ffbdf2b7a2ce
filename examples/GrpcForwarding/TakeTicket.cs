using Catga;
using Catga.Cluster;

namespace GrpcForwarding;

/// <summary>Takes the next ticket from the leader. Any node accepts this command.</summary>
internal sealed record TakeTicket(string Customer) : ICommand<Ticket>;

internal sealed record Ticket(string Customer, int Number, string IssuedBy);

[ForwardToLeader]
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class TakeTicketHandler(IClusterCoordinator cluster) : IRequestHandler<TakeTicket, Ticket>
{
    private int _issued;

    public ValueTask<CatgaResult<Ticket>> HandleAsync(TakeTicket request, CancellationToken cancellationToken) =>
        new(new Ticket(request.Customer, Interlocked.Increment(ref _issued), cluster.NodeId));
}
