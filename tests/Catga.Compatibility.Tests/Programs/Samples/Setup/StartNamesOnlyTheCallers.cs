// A context and a service have methods that conflict with a transaction. The warnings name only the handlers that call them.
// Uses: Ledger
using Microsoft.AspNetCore.Authentication;

await Ledger.StartAsync(NewSqlite(), register: services => services
    .AddHttpContextAccessor().AddDbContext<Archive>(options => options.UseSqlite(NewSqlite()))
    .AddScoped<Accounts>().AddScoped(typeof(IWork<>), typeof(Work<>)).AddScoped<Step, TransactionStep>());

string[] NamesIn(string code) => [.. Log.Single(line => line.Contains(code)).Split(": ")[^1].Split(". ")[0].Split(", ").Order()];
Assert.Equal(["Delegated", "Extended", "Generic", "Inherited", "Overridden"], NamesIn("CATGA7406"));
foreach (string code in (string[])["CATGA7408", "CATGA7409", "CATGA7410", "CATGA7411", "CATGA7412"])
    Assert.Equal(["Careless"], NamesIn(code));
Assert.Equal(0, Logged("Remove that call"));

partial class Ledger
{
    // In many applications, only a page filter calls this method.
    public async Task StartWorkAsync() => await Database.BeginTransactionAsync();
}

class Archive(DbContextOptions<Archive> options) : DbContext(options);

class Accounts(Ledger ledger, Archive archive, IServiceScopeFactory scopes, IHttpContextAccessor http)
{
    public Task<int> CountAsync() => ledger.Accounts.CountAsync();

    public async Task DoEverythingAsync()
    {
        using IServiceScope scope = scopes.CreateScope();
        await ledger.Database.GetDbConnection().OpenAsync();
        await Task.WhenAll(ledger.SaveChangesAsync(), archive.SaveChangesAsync());
        await PasswordSignInAsync();
    }

    private Task PasswordSignInAsync() => http.HttpContext!.SignInAsync(new());
}

interface IWork<T>
{
    Task ReadAsync();

    Task RunAsync<TItem>(TItem item);
}

class Work<T>(Ledger ledger) : IWork<T>
{
    public Task ReadAsync() => ledger.Notes.CountAsync();

    Task IWork<T>.RunAsync<TItem>(TItem item) => Task.Run(async () => await ledger.StartWorkAsync());
}

abstract class Step
{
    public abstract Task RunAsync();
}

class TransactionStep(Ledger ledger) : Step
{
    public override Task RunAsync() => ledger.StartWorkAsync();
}

static class LedgerExtensions
{
    public static Task PrepareAsync(this Ledger ledger) => ledger.StartWorkAsync();
}

record Job<T>(Guid MessageId) : ICommand, IIdentified;

abstract class Handler<T> : IRequestHandler<Job<T>>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Job<T> job, CancellationToken cancellationToken)
    {
        await RunAsync();
        return Unit.Value;
    }

    protected abstract Task RunAsync();
}

abstract class PreparingHandler<T>(Ledger ledger) : Handler<T>
{
    protected override Task RunAsync() => ledger.StartWorkAsync();
}

class Careful(Accounts accounts, IWork<Note> work) : Handler<Careful>
{
    protected override async Task RunAsync()
    {
        await accounts.CountAsync();
        await work.ReadAsync();
    }
}

class Careless(Accounts accounts) : Handler<Careless>
{
    protected override Task RunAsync() => accounts.DoEverythingAsync();
}

class Delegated(Ledger ledger) : Handler<Delegated>
{
    protected override Task RunAsync() => Task.Run(ledger.StartWorkAsync);
}

class Extended(Ledger ledger) : Handler<Extended>
{
    protected override Task RunAsync() => ledger.PrepareAsync();
}

class Generic(IWork<Note> work) : Handler<Generic>
{
    protected override Task RunAsync() => work.RunAsync(1);
}

class Inherited(Ledger ledger) : PreparingHandler<Inherited>(ledger);

class Overridden(Step step) : Handler<Overridden>
{
    protected override Task RunAsync() => step.RunAsync();
}
