using Catga;
using Catga.Cluster;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;

namespace ReplicaNode;

/// <summary>Writes a sale, and publishes it.</summary>
/// <param name="Text">Names the sale.</param>
/// <param name="UsesTill">Whether the command also locks the row that all others need.</param>
public sealed record Sell(string Text, bool UsesTill) : ICommand;

/// <summary>Says that a sale was written.</summary>
public sealed record Sold(string Text) : INotification;

[Transactional]
[UsesOutbox]
internal sealed class SellHandler(SaleContext database, IOutbox outbox, IServiceProvider services)
    : IRequestHandler<Sell>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Sell request, CancellationToken cancellationToken)
    {
        if (request.UsesTill)
        {
            await database.Tills.ExecuteUpdateAsync(
                till => till.SetProperty(to => to.Count, from => from.Count + 1), cancellationToken);
        }

        long term = (services.GetService(typeof(LeadershipScope)) as LeadershipScope)?.LeadershipTerm?.Term ?? 0;
        database.Sales.Add(new Sale { Text = request.Text, Term = term });
        outbox.Enqueue(new Sold(request.Text), key: request.Text);
        return CatgaResult.Success();
    }
}
