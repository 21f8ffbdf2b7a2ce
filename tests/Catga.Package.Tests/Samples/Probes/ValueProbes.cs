using Catga;
using Catga.Cluster;
using Catga.Store;

namespace Probes;

internal static class ValueProbes
{
    public static async Task RunAsync(ProbeRunner runner)
    {
        await StoreAsync(runner, "public fields", new Account { Balance = 70, Owner = "Ada", Position = new(1, 2) });
        await StoreAsync(runner, "a field beside a property of the same name", new Ticket { Id = 7 });
        await StoreAsync(runner, "a private setter", new Wallet().Deposit(70));
        await StoreAsync(runner, "a list without a setter", new Basket { Items = { "tea" } });
        await StoreAsync(runner, "a private constructor", Voucher.Create("spring"));
        await StoreAsync<Holding>(runner, "a union", new Wallet().Deposit(70));
        await StoreAsync<Holding>(runner, "a union with an internal member", new Cart { Total = 6 });
        await StoreAsync(runner, "only private state", new Counter(70));
        await StoreAsync(runner, "an internal member", new Cart { Total = 6 });
        await StoreAsync<Animal>(runner, "an undeclared derived type", new Dog { Tricks = 3 });
        await runner.RunAsync("the defaults of added members", async (node, key) =>
        {
            await PutAsync(runner, key, new Ticket { Id = 7 });
            return $"{await ProbeRunner.ReadAsync<NewerTicket>(node, key)}";
        });
        await runner.RunAsync("a shorter enum", async (node, key) =>
        {
            await PutAsync(runner, key, new Notice(Level.Final));
            return $"{await ProbeRunner.ReadAsync<NewerNotice>(node, key)}";
        });
        await runner.RunAsync("a new parameter without a default", async (node, key) =>
        {
            await PutAsync(runner, key, new Ticket { Id = 7 });
            return $"{await ProbeRunner.ReadAsync<NewerNotice>(node, key)}";
        });
        await runner.SendAsync("forwarding public fields", _ => new Transfer { Account = new() { Balance = 70 } });
        await runner.SendAsync("forwarding a private setter", _ => new Transfer { Wallet = new Wallet().Deposit(70) });
        await runner.SendAsync("forwarding an internal member", _ => new Audit { Tenant = "north" });
    }

    // The leader writes, and each node reads.
    private static Task StoreAsync<T>(ProbeRunner runner, string name, T value) =>
        runner.RunAsync($"storing {name}", async (node, key) =>
        {
            await PutAsync(runner, key, value);
            return $"{await ProbeRunner.ReadAsync<T>(node, key)}";
        });

    private static async Task PutAsync<T>(ProbeRunner runner, string key, T value) =>
        (await runner.Leader.GetRequiredService<IReplicatedStore>().TransactAsync<int>((transaction, _) =>
        {
            transaction.Put(key, value);
            return new(0);
        })).GetValueOrThrow();
}

internal readonly record struct Position(int X, int Y);

internal sealed class Account
{
    public decimal Balance;
    public string? Owner;
    public Position Position;

    public override string ToString() => $"{Balance} {Owner} {Position.X} {Position.Y}";
}

internal sealed class Ticket
{
    public int id;

    public int Id { get => id; set => id = value; }

    public override string ToString() => $"{Id}";
}

internal sealed record NewerTicket(int Id, int Parameter = 100)
{
    public int Setter { get; set; } = 100;

    public int InitOnly { get; init; } = 100;
}

internal enum Level { First, Second, Final }

internal enum NewerLevel { First, Final, Collections }

internal sealed record Notice(Level Level);

internal sealed record NewerNotice(NewerLevel Level);

internal sealed class Wallet
{
    public int Cents { get; private set; }

    public Wallet Deposit(int cents)
    {
        Cents += cents;
        return this;
    }

    public override string ToString() => $"{Cents}";
}

internal union Holding(Cart, Wallet)
{
    public override readonly string ToString() => $"{Value}";
}

internal sealed class Basket
{
    public List<string> Items { get; } = [];

    public override string ToString() => string.Join(' ', Items);
}

internal sealed class Voucher
{
    private Voucher()
    {
    }

    public string Code { get; private set; } = "";

    public static Voucher Create(string code) => new() { Code = code };

    public override string ToString() => Code;
}

internal sealed class Counter(int count)
{
    public Counter()
        : this(0)
    {
    }

    public override string ToString() => $"{count}";
}

internal class Animal
{
    public string Name { get; set; } = "Rex";
}

internal sealed class Dog : Animal
{
    public int Tricks { get; set; }
}

internal sealed class Transfer : ICommand<string>
{
    public Account? Account { get; set; }

    public Wallet? Wallet { get; set; }
}

internal sealed class Cart
{
    public string Item { get; set; } = "tea";

    internal int Total { get; set; }
}

internal sealed class Audit : ICommand<string>
{
    internal string? Tenant { get; set; }
}

[ForwardToLeader]
internal sealed class TransferHandler : IRequestHandler<Transfer, string>, IRequestHandler<Audit, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Transfer request, CancellationToken cancellationToken) =>
        new($"{request.Account?.Balance}{request.Wallet}");

    public ValueTask<CatgaResult<string>> HandleAsync(Audit request, CancellationToken cancellationToken) =>
        new(request.Tenant ?? "no tenant");
}
