// The start or the log names the handlers that do not fit to one open connection, or to a recorded reply.
// Uses: Ledger
using System.Transactions;
using Microsoft.AspNetCore.Identity;

string database = await NewPostgresAsync();
await using Request request = new(await Ledger.StartAsync(database, register: services =>
    services.AddScoped<SignInManager<IdentityUser>>(_ => throw new NotSupportedException("Nobody signs in.")).AddDbContext<Archive>(options => Ledger.Connect(options, database))));

Assert.Equal(1, Logged("Warning", "without the cookie: CarelessHandler."));
Assert.True(await request.SendAsync(new Careful()));

await Assert.ThrowsAsync<TransactionAbortedException>(() => request.Ledger.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
{
    using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
    await request.SendAsync(async () =>
    {
        await using Npgsql.NpgsqlConnection second = new(database);
        await second.OpenAsync();
    });
    scope.Complete();
}));
Assert.Equal(1, Logged("Warning", "TransactionScope around Do", "[NotTransactional]"));

using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
    await Assert.ThrowsAsync<InvalidOperationException>(() => request.SendAsync(new Careful()));
Assert.Equal(1, Logged("Warning", "TransactionScope around Careful", "EnableRetryOnFailure"));

class Archive(DbContextOptions<Archive> options) : DbContext(options);

record Careless(Guid MessageId) : ICommand, IIdentified;

record Careful : ICommand;

class CarelessHandler(SignInManager<IdentityUser> logins) : IRequestHandler<Careless>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Careless command, CancellationToken cancellationToken)
    {
        await logins.SignInAsync(new("ann"), isPersistent: false);
        return Unit.Value;
    }
}

class CarefulHandler(Ledger ledger, Archive archive, IJobScheduler jobs) : IRequestHandler<Careful>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Careful command, CancellationToken cancellationToken)
    {
        if (ledger.Database.GetDbConnection() is { State: System.Data.ConnectionState.Closed } connection)
            await connection.OpenAsync();
        await archive.SaveChangesAsync();
        _ = (await jobs.EnqueueAsync(new Remind("later"))).GetValueOrThrow();
        return Unit.Value;
    }
}
