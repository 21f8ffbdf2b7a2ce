// When handlers are created, and when their exceptions appear.
using MediatR;
using Microsoft.Extensions.DependencyInjection;

public static class Program
{
    public static async Task RunAsync(List<string> journal)
    {
        IServiceCollection services = new ServiceCollection().AddSingleton(journal).AddScoped<Tenant>().AddLogging();
        services.AddMediatR(setup => setup.RegisterServicesFromAssemblyContaining<Ask>()
            .AddBehavior<Choosing>().AddStreamBehavior<ChoosingForStream>());
        services.AddScoped<IRequestHandler<Count, int>, CountHandler>();
        await using ServiceProvider root = services.BuildServiceProvider();
        await using AsyncServiceScope scope = root.CreateAsyncScope();
        ISender sender = scope.ServiceProvider.GetRequiredService<ISender>();

        foreach (string tenant in new[] { "cached", "acme" })
            journal.Add(await sender.Send(new Ask(tenant)));
        await foreach (string item in sender.CreateStream(new Items()))
            journal.Add(item);
        journal.Add($"scoped {await sender.Send(new Count())} {await sender.Send(new Count())}");

        // The root provider has its own scoped services, which all its messages share.
        ISender outside = root.GetRequiredService<ISender>();
        journal.Add($"root {await outside.Send(new Count())} {await outside.Send(new Count())}");

        Task[] sent = [sender.Send(new Check(IsValid: false)), sender.Send(new Check(IsValid: true)), sender.Send(new Nothing())];
        journal.AddRange(sent.Select(task => $"{task.Status}"));
    }
}

public class Tenant
{
    public string Name { get; set; } = "none";
}

public record Ask(string Tenant) : IRequest<string>;

public record Items : IStreamRequest<string>;

public class AskHandler : IRequestHandler<Ask, string>, IStreamRequestHandler<Items, string>
{
    private readonly string _tenant;
    private int _calls;

    public AskHandler(Tenant tenant, List<string> journal)
    {
        _tenant = tenant.Name;
        journal.Add("created");
    }

    public Task<string> Handle(Ask request, CancellationToken cancellationToken) => Task.FromResult($"{_tenant} {++_calls}");

    public IAsyncEnumerable<string> Handle(Items request, CancellationToken cancellationToken) => new[] { _tenant }.ToAsyncEnumerable();
}

public class Choosing(Tenant tenant) : IPipelineBehavior<Ask, string>
{
    public async Task<string> Handle(Ask request, RequestHandlerDelegate<string> next, CancellationToken cancellationToken)
    {
        tenant.Name = request.Tenant;
        return request.Tenant == "cached" ? "from the cache" : $"{await next()}, {await next()}";
    }
}

public class ChoosingForStream(Tenant tenant) : IStreamPipelineBehavior<Items, string>
{
    public IAsyncEnumerable<string> Handle(Items request, StreamHandlerDelegate<string> next, CancellationToken cancellationToken)
    {
        tenant.Name = "streaming";
        return next();
    }
}

public record Count : IRequest<int>;

public class CountHandler : IRequestHandler<Count, int>
{
    private int _calls;

    public Task<int> Handle(Count request, CancellationToken cancellationToken) => Task.FromResult(++_calls);
}

public record Check(bool IsValid) : IRequest;

public record Nothing : IRequest;

public class CheckHandler : IRequestHandler<Check>, IRequestHandler<Nothing>
{
    public Task Handle(Check request, CancellationToken cancellationToken)
    {
        if (!request.IsValid)
            throw new InvalidOperationException("The request is not valid.");
        return Task.CompletedTask;
    }

    Task IRequestHandler<Nothing>.Handle(Nothing request, CancellationToken cancellationToken) => Task.CompletedTask;
}
