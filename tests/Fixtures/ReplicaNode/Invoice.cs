using Catga;

namespace ReplicaNode;

/// <summary>A row without a unique number, so that only the fence prevents duplicates.</summary>
public sealed class Invoice
{
    public long Id { get; init; }

    public required string Series { get; init; }

    public required int Number { get; init; }
}

/// <summary>Stores an invoice with a number that its sender has chosen.</summary>
public sealed record IssueInvoice(string Series, int Number) : ICommand;

[Transactional]
internal sealed class IssueInvoiceHandler(SaleContext database) : IRequestHandler<IssueInvoice>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(IssueInvoice request, CancellationToken cancellationToken)
    {
        database.Invoices.Add(new Invoice { Series = request.Series, Number = request.Number });
        return new(Unit.Value);
    }
}
