// Handlers that can become async, because no code can notice it.
using MediatR;
using MediatR.Pipeline;
using Microsoft.Extensions.DependencyInjection;

public static class Program
{
    public static async Task RunAsync(List<string> journal)
    {
        await using ServiceProvider root = new ServiceCollection().AddSingleton<IStock, Stock>().AddLogging()
            .AddMediatR(setup => setup.RegisterServicesFromAssemblyContaining<Count>().AddRequestPreProcessor<Checking>())
            .BuildServiceProvider();
        ISender sender = root.GetRequiredService<ISender>();

        journal.Add($"counted {string.Join(' ', await Task.WhenAll(sender.Send(new Count(1)), sender.Send(new Count(2))))}");
        for (int size = 0; size < 3; size++)
            journal.Add($"listed {(await sender.Send(new Items(size))).Count()}");
    }
}

public record Count(int Shelf) : IRequest<int>;

public record Items(int Size) : IRequest<IEnumerable<int>>;

public interface IStock
{
    Task<int> CountAsync(int shelf);
}

public class Stock : IStock
{
    public async Task<int> CountAsync(int shelf)
    {
        await Task.Yield();
        return shelf * 2;
    }
}

public class Handlers(IStock stock) : IRequestHandler<Count, int>, IRequestHandler<Items, IEnumerable<int>>
{
    public Task<int> Handle(Count request, CancellationToken cancellationToken) => stock.CountAsync(request.Shelf);

    public Task<IEnumerable<int>> Handle(Items request, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(request.Size);
        if (request.Size == 0)
            return Task.FromResult<IEnumerable<int>>([]);
        return request.Size == 1 ? Task.FromResult(Enumerable.Range(0, 1)) : Task.Run(() => Enumerable.Range(0, request.Size));
    }
}

public class Checking : IRequestPreProcessor<Count>
{
    public Task Process(Count request, CancellationToken cancellationToken) => Task.CompletedTask;
}
