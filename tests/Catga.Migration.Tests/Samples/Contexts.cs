// A processor for one request makes MediatR run all requests in an async method.
using MediatR;
using MediatR.Pipeline;
using Microsoft.Extensions.DependencyInjection;

public static class Program
{
    public static async Task RunAsync(List<string> journal)
    {
        await using ServiceProvider root = new ServiceCollection().AddLogging()
            .AddMediatR(setup => setup.RegisterServicesFromAssemblyContaining<Login>().AddRequestPreProcessor<Waiting>())
            .BuildServiceProvider();
        ISender sender = root.GetRequiredService<ISender>();

        journal.Add(await Catga.Migration.HandlerList.CreateAsync(root));
        await sender.Send(new Login());
        journal.Add($"user {Handlers.User.Value}");

        SynchronizationContext? original = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(new Window());
        Where where = new();
        Task<bool> asking = sender.Send(where);
        SynchronizationContext.SetSynchronizationContext(original);
        where.Ready.SetResult();
        journal.Add($"in the window {await asking}");
    }
}

public record Login : IRequest<bool>;

public record Where : IRequest<bool>
{
    public TaskCompletionSource Ready { get; } = new();
}

public class Handlers : IRequestHandler<Login, bool>, IRequestHandler<Where, bool>
{
    public static readonly AsyncLocal<string> User = new();

    public Task<bool> Handle(Login request, CancellationToken cancellationToken)
    {
        User.Value = "admin";
        return Task.FromResult(true);
    }

    public Task<bool> Handle(Where request, CancellationToken cancellationToken) =>
        Task.FromResult(SynchronizationContext.Current is Window);
}

public class Waiting : IRequestPreProcessor<Where>
{
    public Task Process(Where request, CancellationToken cancellationToken) => request.Ready.Task;
}

public class Window : SynchronizationContext
{
    public override void Post(SendOrPostCallback callback, object? state) => ThreadPool.QueueUserWorkItem(_ =>
    {
        SetSynchronizationContext(this);
        callback(state);
        SetSynchronizationContext(null);
    });
}
