// A context and a service have methods that conflict with a transaction. The startup names only the handlers that call them.
// Uses: Ledger
using Microsoft.AspNetCore.Authentication;

Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => Ledger.StartAsync(NewSqlite(), register: services => services
    .AddHttpContextAccessor().AddScoped<Accounts>().AddScoped(typeof(IWork<>), typeof(Work<>)).AddScoped<Step, TransactionStep>()));

string[] NamesIn(string text) => [.. text.Split(": ")[^1].Split(". ")[0].Split(", ").Order()];
Assert.Matches("CATGA7411: .* and 1 more", refusal.Message);
Assert.DoesNotContain("Careful", refusal.Message);
Assert.Contains("Careless", NamesIn(Log.Single(line => line.Contains("CATGA7412"))));

partial class Ledger
{
    // In many applications, only a page filter calls this method.
    public async Task StartWorkAsync() => await AccessFailedAsync();

    private Task AccessFailedAsync() => SaveChangesAsync();
}

class Accounts(Ledger ledger, IHttpContextAccessor http)
{
    public Task<int> CountAsync() => ledger.Accounts.CountAsync();

    public async Task DoEverythingAsync() => await PasswordSignInAsync();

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
