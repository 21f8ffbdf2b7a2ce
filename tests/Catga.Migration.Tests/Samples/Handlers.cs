// The ways in which handlers return and callers call.
using System.Runtime.CompilerServices;
using MediatR;
using Microsoft.Extensions.DependencyInjection;

public static class Program
{
    public static async Task RunAsync(List<string> journal)
    {
        await using ServiceProvider root = new ServiceCollection().AddSingleton(journal).AddTransient<Tool>().AddLogging()
            .AddMediatR(setup => setup.RegisterServicesFromAssembly(typeof(Program).Assembly)).BuildServiceProvider();
        await using AsyncServiceScope scope = root.CreateAsyncScope();
        IMediator mediator = scope.ServiceProvider.GetRequiredService<IMediator>();

        journal.Add(await Catga.Migration.HandlerList.CreateAsync(root));
        for (int way = 0; way < 4; way++)
        {
            journal.Add($"number {await mediator.Send(new Number(way))}");
            journal.Add($"text {await mediator.Send(new Text(way)).ConfigureAwait(false) ?? "null"}");
            journal.Add($"list {(await mediator.Send<IReadOnlyList<int>>(new Numbers(way))).Count}");
            journal.Add($"outcome {await mediator.Send(new Risk(way))}");
            await mediator.Send(new Work(way));
            await mediator.Send<Brief>(new Brief(way), CancellationToken.None);
        }

        // Each message gets a new handler, with new transient services.
        journal.AddRange((await Task.WhenAll(mediator.Send(new Count()), mediator.Send(new Count()))).Select(count => $"count {count}"));
        journal.Add($"unit {await mediator.Send(new Old()) == Unit.Value}, {mediator.Send(new Derived()).Result}");
        await foreach (int item in mediator.CreateStream(new Items()))
            journal.Add($"item {item}");

        Func<Task> publish = () => mediator.Publish((object)new Happened(Fails: false));
        await publish();
        try
        {
            await mediator.Publish(new Happened(Fails: true));
        }
        catch (Exception failure)
        {
            journal.Add(failure.GetType().Name);
        }

        // A test calls a handler itself.
        journal.Add($"direct {await new NumberHandler().Handle(new Number(1), default)}");
    }
}

public record Number(int Way) : IRequest<int>;

public class NumberHandler : IRequestHandler<Number, int>
{
    /// <summary>Callers use <see cref="IMediator"/>, and not <see cref="Handle"/>.</summary>
    public async Task<int> Handle(Number request, CancellationToken cancellationToken)
    {
        await Task.Yield();
        Func<int> inner = () => { return 7; };
        if (request.Way == 0)
            return default; // zero, and no failure
        return request.Way switch { 1 => inner(), 2 => default, _ => (short)3 };
    }
}

public record Text(int Way) : IRequest<string?>;

public class TextHandler : IRequestHandler<Text, string?>
{
    Task<string?> IRequestHandler<Text, string?>.Handle(Text request, CancellationToken _) =>
        request.Way == 0 ? Task.FromResult<string?>(null)
        : request.Way < 9 ? Task.FromResult(request.Way == 1 ? default : "some")
        : throw new InvalidOperationException();
}

public record Numbers(int Way) : IRequest<IReadOnlyList<int>>;

public class NumbersHandler : IRequestHandler<Numbers, IReadOnlyList<int>>
{
    public Task<IReadOnlyList<int>> Handle(Numbers request, CancellationToken cancellationToken)
    {
        if (request.Way == 0)
            return Task.FromResult<IReadOnlyList<int>>([]);
        return Task.Run<IReadOnlyList<int>>(() => new int[request.Way]);
    }
}

// The result type of another library, with conversions of its own.
public readonly record struct Outcome<T>(T? Value, string? Problem)
{
    public static implicit operator Outcome<T>(T value) => new(value, null);

    public static implicit operator Outcome<T>(Exception problem) => new(default, problem.Message);
}

public record Risk(int Way) : IRequest<Outcome<int>>;

public class RiskHandler : IRequestHandler<Risk, Outcome<int>>
{
    public async Task<Outcome<int>> Handle(Risk request, CancellationToken cancellationToken)
    {
        await Task.Yield();
        switch (request.Way)
        {
            case 0: return 5;
            case 1: return new Exception("refused");
            case 2: return (dynamic)new Exception("dynamic");
            default: return new(1, "both");
        }
    }
}

public record Work(int Way) : IRequest;

public record Brief(int Way) : IRequest;

public class WorkHandler(List<string> journal) : IRequestHandler<Work>, IRequestHandler<Brief>
{
    public Task Handle(Work request, CancellationToken cancellationToken)
    {
        if (request.Way == 0)
            return Task.CompletedTask;
        if (request.Way == 1)
            return NoteAsync("early");
        return request.Way == 2 ? NoteAsync("two") : Task.CompletedTask;
    }

    public async Task Handle(Brief request, CancellationToken cancellationToken) => await NoteAsync("brief");

    private async Task NoteAsync(string text)
    {
        await Task.Yield();
        journal.Add(text);
    }
}

public class Tool
{
    public int Uses { get; set; }
}

public record Count : IRequest<int>;

public class CountHandler(Tool tool) : IRequestHandler<Count, int>
{
    private int _calls;

    public Task<int> Handle(Count request, CancellationToken cancellationToken) => Task.FromResult(++_calls + ++tool.Uses);
}

public record Old : MediatR.IRequest<MediatR.Unit>;

public class OldHandler : IRequestHandler<Old, Unit>
{
    public Task<Unit> Handle(Old request, CancellationToken cancellationToken) => Unit.Task;
}

public record Derived : IRequest<string>;

public abstract class BaseHandler<TRequest, TResponse> : IRequestHandler<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    public virtual Task<TResponse> Handle(TRequest request, CancellationToken cancellationToken) =>
        Task.FromResult<TResponse>(default!);
}

public class DerivedHandler : BaseHandler<Derived, string>
{
    public override async Task<string> Handle(Derived request, CancellationToken cancellationToken) =>
        await base.Handle(request, cancellationToken) + "derived";
}

public record Items : IStreamRequest<int>;

public class ItemsHandler : IStreamRequestHandler<Items, int>
{
    public async IAsyncEnumerable<int> Handle(Items request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await Task.Yield();
        yield return 1;
    }
}

public record Happened(bool Fails) : INotification;

public class First(List<string> journal) : INotificationHandler<Happened>
{
    public Task Handle(Happened notification, CancellationToken cancellationToken)
    {
        journal.Add("first");
        return notification.Fails ? Task.FromException(new TimeoutException()) : Task.CompletedTask;
    }
}

public class Second(List<string> journal) : INotificationHandler<Happened>
{
    public async Task Handle(Happened notification, CancellationToken cancellationToken)
    {
        await Task.Yield();
        journal.Add("second");
    }
}
