// The application has interfaces with the names of Catga's, and imports MediatR for all files.
using Messaging;
using Microsoft.Extensions.DependencyInjection;

namespace Shop;

public static class Program
{
    public static async Task RunAsync(List<string> journal)
    {
        await using ServiceProvider root = new ServiceCollection().AddLogging().AddSingleton(journal)
            .AddMediatR(setup => setup.RegisterServicesFromAssemblyContaining<Weigh>()).BuildServiceProvider();
        ICommand<Unit> weigh = new Weigh();
        journal.Add($"{await root.GetRequiredService<ISender>().Send(weigh)}");
        await root.GetRequiredService<ISender>().Send(new Reset());
    }
}

public enum Unit { Gram, Litre }

public record Weigh : ICommand<Unit>;

public class WeighHandler : ICommandHandler<Weigh, Unit>
{
    public Task<Unit> Handle(Weigh request, CancellationToken cancellationToken) => Task.FromResult(Unit.Litre);
}

public record Reset : IRequest;

public class ResetHandler(List<string> journal) : IRequestHandler<Reset>
{
    public async Task Handle(Reset request, CancellationToken cancellationToken)
    {
        await Task.Yield();
        journal.Add("reset");
    }
}
