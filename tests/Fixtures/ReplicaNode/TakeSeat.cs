using Catga;
using Catga.Cluster;
using Microsoft.EntityFrameworkCore;

namespace ReplicaNode;

/// <summary>Sells a seat unless it is taken. Only a lock keeps two buyers from getting the same one.</summary>
public sealed record TakeSeat(int Seat) : ICommand;

[Transactional]
internal sealed class TakeSeatHandler(SaleContext database, IServiceProvider services) : IRequestHandler<TakeSeat>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(TakeSeat request, CancellationToken cancellationToken)
    {
        string seat = $"seat {request.Seat}";
        await using DistributedLock? held = await DistributedLock.TryAcquireAsync(
            (IClusterCoordinator)services.GetService(typeof(IClusterCoordinator))!, seat, TimeSpan.FromSeconds(5), cancellationToken);
        if (held is not { IsValid: true })
            return CatgaError.Unavailable("The seat is locked.");

        if (!await database.Sales.AnyAsync(sale => sale.Text == seat, cancellationToken))
        {
            database.Sales.Add(new Sale { Text = seat, Term = 0 });
            await database.SaveChangesAsync(cancellationToken);
        }

        return CatgaResult.Success();
    }
}
