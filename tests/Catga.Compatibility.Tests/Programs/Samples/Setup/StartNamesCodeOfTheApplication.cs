// A behavior begins a transaction through a method of its context, and an exception handler comes after that of Catga.
// Uses: Ledger
using Microsoft.AspNetCore.Diagnostics;

string database = NewSqlite();
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddDbContext<Ledger>(options => options.UseSqlite(database)).AddCatga().WithDatabase<Ledger>();
builder.Services.AddPipelineBehavior(typeof(Pipeline.Transaction<,>)).AddExceptionHandler<Apology>();

await StartAsync<Ledger>(builder.Build());

Assert.Equal(1, Logged("Warning", "can begin a transaction", "Pipeline.Transaction", "PayHandler"));
Assert.Equal(1, Logged("Warning", "Apology", "before WithDatabase"));

record Pay(Guid MessageId) : ICommand, IIdentified;

class PayHandler : IRequestHandler<Pay>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Pay pay, CancellationToken cancellationToken)
    {
        using System.Transactions.TransactionScope scope = new();
        scope.Complete();
        return new(Unit.Value);
    }
}

partial class Ledger
{
    public void BeginTransaction() => Database.BeginTransaction();
}

static class Pipeline
{
    public class Transaction<TRequest, TResponse>(Ledger ledger) : IPipelineBehavior<TRequest, TResponse>
    {
        public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(TRequest request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<TRequest, TResponse>
        {
            ledger.BeginTransaction();
            return await next.InvokeAsync(request, cancellationToken);
        }
    }
}

class Apology : IExceptionHandler
{
    public ValueTask<bool> TryHandleAsync(HttpContext context, Exception exception, CancellationToken cancellationToken) => new(true);
}
