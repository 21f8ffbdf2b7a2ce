// Behaviors and processors, in each way of registering them.
using MediatR;
using MediatR.Pipeline;
using Microsoft.Extensions.DependencyInjection;

public static class Program
{
    public static async Task RunAsync(List<string> journal)
    {
        IServiceCollection services = new ServiceCollection().AddSingleton(journal).AddLogging();
        services.AddTransient(typeof(IPipelineBehavior<,>), typeof(Outermost<,>));
        services.AddMediatR(setup =>
        {
            setup.RegisterServicesFromAssemblyContaining<Ask>();

            // This one counts the requests of its scope.
            setup.AddOpenBehavior(typeof(Counting<,>), ServiceLifetime.Scoped);
            setup.AddBehavior(typeof(IPipelineBehavior<,>), typeof(Retrying<,>));
            setup.AddOpenRequestPostProcessor(typeof(Noting<,>)).AddRequestPostProcessor<Thanking>();
            setup.AddOpenRequestPreProcessor(typeof(Checking<>));
            setup.AddBehavior<Doubling>();
            setup.AddOpenStreamBehavior(typeof(Streaming<,>));
        });
        services.AddSingleton(typeof(IPipelineBehavior<,>), typeof(Innermost<,>));
        await using ServiceProvider root = services.BuildServiceProvider();
        await using AsyncServiceScope scope = root.CreateAsyncScope();
        ISender sender = scope.ServiceProvider.GetRequiredService<ISender>();

        string list = await Catga.Migration.HandlerList.CreateAsync(root);
        journal.Clear();
        journal.Add(list);
        journal.Add($"answer {await sender.Send(new Ask())}");
        await sender.Send(new Tell());
        await foreach (int item in sender.CreateStream(new Items()))
            journal.Add($"item {item}");

        // A test calls a behavior and a processor itself.
        RequestHandlerDelegate<int> handler = _ => Task.FromResult(4);
        journal.Add($"direct {await new Doubling().Handle(new Ask(), handler, default)} {await handler()}");
        journal.Add($"inline {await new Doubling().Handle(new Ask(), async _ => await Task.FromResult(5), default)}");
        await new Checking<Ask>(journal).Process(new Ask(), default);
    }
}

public record Ask : IRequest<int>;

public record Tell : IRequest;

public record Items : IStreamRequest<int>;

public class Handlers : IRequestHandler<Ask, int>, IRequestHandler<Tell>, IStreamRequestHandler<Items, int>
{
    public Task<int> Handle(Ask request, CancellationToken cancellationToken) => Task.FromResult(21);

    public Task Handle(Tell request, CancellationToken cancellationToken) => Task.CompletedTask;

    public IAsyncEnumerable<int> Handle(Items request, CancellationToken cancellationToken) => AsyncEnumerable.Range(1, 2);
}

public class Outermost<TIn, TOut>(List<string> journal) : IPipelineBehavior<TIn, TOut>
    where TIn : IBaseRequest
{
    public async Task<TOut> Handle(TIn message, RequestHandlerDelegate<TOut> proceed, CancellationToken token)
    {
        journal.Add($"outermost {typeof(TIn).Name}");
        try
        {
            return await proceed();
        }
        finally
        {
            journal.Add("outermost ends");
        }
    }
}

public class Counting<TRequest, TResponse>(List<string> journal) : IPipelineBehavior<TRequest, TResponse>
    where TRequest : notnull
{
    private int _count;

    public Task<TResponse> Handle(TRequest request, RequestHandlerDelegate<TResponse> next, CancellationToken cancellationToken)
    {
        journal.Add($"counting {++_count}");
        return next(cancellationToken);
    }
}

public class Retrying<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
    where TRequest : notnull
{
    public Task<TResponse> Handle(TRequest request, RequestHandlerDelegate<TResponse> next, CancellationToken cancellationToken) =>
        TwiceAsync(next);

    private static async Task<TResponse> TwiceAsync(RequestHandlerDelegate<TResponse> work)
    {
        await work.Invoke();
        return await work(CancellationToken.None).ConfigureAwait(false);
    }
}

public class Doubling : IPipelineBehavior<Ask, int>
{
    public async Task<int> Handle(Ask request, RequestHandlerDelegate<int> next, CancellationToken cancellationToken) =>
        2 * await next.Invoke(t: cancellationToken).ConfigureAwait(false);
}

public class Innermost<TRequest, TResponse>(List<string> journal) : IPipelineBehavior<TRequest, TResponse>
    where TRequest : notnull
{
    public async Task<TResponse> Handle(TRequest request, RequestHandlerDelegate<TResponse> next, CancellationToken cancellationToken)
    {
        TResponse response = await next();
        journal.Add($"response {response}");
        return response;
    }
}

public class Streaming<TRequest, TItem> : IStreamPipelineBehavior<TRequest, TItem>
    where TRequest : notnull
{
    public IAsyncEnumerable<TItem> Handle(TRequest request, StreamHandlerDelegate<TItem> next, CancellationToken cancellationToken) =>
        next().Reverse();
}

public class Checking<TRequest>(List<string> journal) : IRequestPreProcessor<TRequest>
    where TRequest : notnull
{
    public Task Process(TRequest request, CancellationToken cancellationToken)
    {
        journal.Add("checking");
        return Task.CompletedTask;
    }
}

public class Noting<TRequest, TResponse>(List<string> journal) : IDisposable, IRequestPostProcessor<TRequest, TResponse>
    where TRequest : notnull
{
    public Task Process(TRequest request, TResponse response, CancellationToken cancellationToken)
    {
        journal.Add("noting");
        return Task.CompletedTask;
    }

    public void Dispose() => journal.Add("disposed");
}

public class Thanking(List<string> journal) : IRequestPostProcessor<Ask, int>
{
    public Task Process(Ask request, int response, CancellationToken cancellationToken)
    {
        journal.Add($"thanks for {response}");
        return Task.CompletedTask;
    }
}
