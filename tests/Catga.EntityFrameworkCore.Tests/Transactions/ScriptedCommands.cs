using Catga.Inbox;
using Catga.Outbox;
using OutboxShop;

namespace Catga.EntityFrameworkCore.Tests.Transactions;

/// <summary>A command whose handler does what the test wants.</summary>
internal sealed record Work(Guid MessageId) : ICommand<string>, IIdentified;

/// <summary>A command that a test sends inside of <see cref="Work"/>.</summary>
internal sealed record PartOfWork(string Item) : ICommand<string>;

/// <summary>What the handler of <see cref="Work"/> does, and how often it has run.</summary>
internal sealed class Script
{
    private int _runs;

    internal Func<ShopContext, ISender, int, Task<CatgaResult<string>>> Then { get; set; } =
        static (_, _, run) => Task.FromResult<CatgaResult<string>>($"run {run}");

    internal int Runs => _runs;

    internal int CountRun() => Interlocked.Increment(ref _runs);
}

[Transactional]
[HandledOnce]
[UsesOutbox]
internal sealed class WorkHandler(ShopContext shop, IOutbox outbox, ISender sender, Script script)
    : IRequestHandler<Work, string>
{
    public async ValueTask<CatgaResult<string>> HandleAsync(Work request, CancellationToken cancellationToken)
    {
        int run = script.CountRun();
        shop.Orders.Add(new Order { Id = Guid.NewGuid(), Item = $"run {run}" });
        outbox.Enqueue(new OrderPlaced(request.MessageId));
        return await script.Then(shop, sender, run);
    }
}

[Transactional]
internal sealed class PartOfWorkHandler(ShopContext shop) : IRequestHandler<PartOfWork, string>
{
    public async ValueTask<CatgaResult<string>> HandleAsync(PartOfWork request, CancellationToken cancellationToken)
    {
        shop.Orders.Add(new Order { Id = Guid.NewGuid(), Item = request.Item });
        await shop.SaveChangesAsync(cancellationToken);
        return request.Item == PlaceOrder.SoldOut ? CatgaError.Conflict("Sold out.") : request.Item;
    }
}
