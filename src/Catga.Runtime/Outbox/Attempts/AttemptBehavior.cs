using Catga.Dispatch;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Outbox;

/// <summary>Undoes a failed handler before the behaviors inside its transaction see the failure.</summary>
/// <remarks>Such a behavior can retry the handler or return a fallback, and the transaction then commits.</remarks>
internal sealed class AttemptBehavior<TRequest, TResponse>(RunningAttempts attempts)
    : IPipelineBehavior<TRequest, TResponse>
{
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        attempts.RunAsync(typeof(TRequest), request!, token => next.InvokeAsync(request, token), cancellationToken);
}

/// <summary>Adds the behavior where the application has behaviors inside a transaction.</summary>
/// <remarks>The route supplies the type arguments, because Native AOT cannot construct a type at run time.</remarks>
internal sealed class AttemptBehavior(RouteCatalog catalog)
    : RunTimeBehavior(new ChainPart(typeof(RunningAttempts), ServiceLifetime.Scoped))
{
    internal static void AddTo(RouteCatalog catalog) =>
        catalog.Add(new AttemptBehavior(catalog) { DependsOnChain = true });

    internal override BehaviorPart? PartFor(HandlerRoute route)
    {
        if (route.IsInternal || route.IsBackground || !HasBehaviorInsideTransaction(route))
            return null;

        PartFactory factory = new();
        route.Accept(factory);
        return factory.Part;
    }

    private bool HasBehaviorInsideTransaction(HandlerRoute route) => catalog.BehaviorsOf(route, declaredOnly: true)
        .SkipWhile(part => !part.Is(typeof(TransactionalBehavior<,>)))
        .Any(part => !CatgaPackages.Contain(part.Type) || part.Is("Catga.Behaviors.RetryBehavior`2"));

    private sealed class PartFactory : IRequestRouteVisitor
    {
        internal BehaviorPart? Part { get; private set; }

        public void Visit<TRequest, TResponse>(string name)
            where TRequest : IRequest<TResponse> => Part = new(
                typeof(AttemptBehavior<TRequest, TResponse>),
                ServiceLifetime.Scoped,
                BuiltInBehaviors.Attempt,
                BehaviorSource.RunTime)
            {
                Create = static services =>
                    new AttemptBehavior<TRequest, TResponse>(services.GetRequiredService<RunningAttempts>()),
            };
    }
}
