// Methods that return the task or the stream of another method.
using System.Runtime.CompilerServices;
using MediatR;
using Microsoft.Extensions.DependencyInjection;

public static class Program
{
    public static async Task RunAsync(List<string> journal)
    {
        await using ServiceProvider root = new ServiceCollection().AddSingleton(journal).AddLogging()
            .AddMediatR(setup => setup.RegisterServicesFromAssemblyContaining<Load>().AddBehavior<Guard>()).BuildServiceProvider();
        ISender sender = root.GetRequiredService<ISender>();

        try
        {
            journal.Add($"caught {await sender.Send(new Fail())}");
        }
        catch (TimeoutException)
        {
            journal.Add("escaped");
        }

        journal.Add($"disposed {await sender.Send(new Use())}");
        journal.Add($"loaded {await sender.Send(new Load(-1))} {await sender.Send(new Load(1))}");
        journal.Add(await sender.Send(new Name()));
        await foreach (bool isCanceled in sender.CreateStream(new Items(), new CancellationToken(canceled: true)))
            journal.Add($"canceled {isCanceled}");
    }
}

public record Fail : IRequest<int>;

public record Use : IRequest<bool>;

public record Load(int Id) : IRequest<int>;

public record Name : IRequest<string>;

public record Items : IStreamRequest<bool>;

public class Handlers : IRequestHandler<Fail, int>, IRequestHandler<Use, bool>, IRequestHandler<Load, int>,
    IRequestHandler<Name, string>, IStreamRequestHandler<Items, bool>
{
    public static readonly AsyncLocal<string> User = new();

    public Task<int> Handle(Fail request, CancellationToken cancellationToken)
    {
        try
        {
            return Task.FromException<int>(new TimeoutException());
        }
        catch (TimeoutException)
        {
            return Task.FromResult(-1);
        }
    }

    public Task<bool> Handle(Use request, CancellationToken cancellationToken)
    {
        using Resource resource = new();
        return resource.Disposed.Task.WaitAsync(TimeSpan.FromSeconds(5), cancellationToken);
    }

    public Task<int> Handle(Load request, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(request.Id);
        User.Value = "admin";
        return ToResultAsync(request.Id);
    }

    public Task<string> Handle(Name request, CancellationToken cancellationToken) => // This comment stays.
        Task.Run(() => Caller() + Caller(1));

    public IAsyncEnumerable<bool> Handle(Items request, CancellationToken _) => ReadAsync();

    private static Task<int> ToResultAsync(int id) => Task.FromResult(id);

    private static string Caller(int number = 0, [CallerMemberName] string member = "") => member + number;

    private static async IAsyncEnumerable<bool> ReadAsync([EnumeratorCancellation] CancellationToken token = default)
    {
        await Task.Yield();
        yield return token.IsCancellationRequested;
    }
}

public sealed class Resource : IDisposable
{
    public TaskCompletionSource<bool> Disposed { get; } = new();

    public void Dispose() => Disposed.SetResult(true);
}

public class Guard(List<string> journal) : IPipelineBehavior<Load, int>
{
    public Task<int> Handle(Load request, RequestHandlerDelegate<int> next, CancellationToken cancellationToken)
    {
        try
        {
            Task<int> loading = next();
            journal.Add($"user {Handlers.User.Value}");
            return loading;
        }
        catch (ArgumentException)
        {
            return Task.FromResult(0);
        }
    }
}
