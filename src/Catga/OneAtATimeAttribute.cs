using Catga.Dispatch;
using Catga.KeyedLocks;
using Microsoft.Extensions.DependencyInjection;

namespace Catga;

/// <summary>
/// Runs handlers one at a time if their messages have the same key, across all replicas and origins. The handler runs
/// in a transaction, and the next handler with the same key sees its changes.
/// </summary>
/// <remarks>
/// Only the key values are compared, as case-insensitive text. Handlers for different commands and events therefore
/// wait for each other, even if their key properties have different names.
/// </remarks>
/// <param name="member">The public property of the message that contains the key, such as <c>OrderId</c>.</param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
[PipelineBehavior(typeof(OneAtATimeBehavior<,>), Order = BehaviorOrder.OneAtATime)]
[PipelineBehavior(typeof(TransactionalBehavior<,>), Order = BehaviorOrder.Transaction)]
public sealed class OneAtATimeAttribute(string member) : Attribute
{
    /// <summary>The property of the message that contains the key.</summary>
    public string Member { get; } = member;
}

/// <summary>
/// Waits until no other handler holds the key. <see cref="OneAtATimeAttribute"/> adds this behavior to a chain.
/// </summary>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="services">The application's services.</param>
[Lifetime(ServiceLifetime.Singleton)]
public sealed class OneAtATimeBehavior<TRequest, TResponse>(IServiceProvider services)
    : IPipelineBehavior<TRequest, TResponse>
{
    private readonly IKeyedLocks _locks = IKeyedLocks.Of(services);
    private readonly LockKeyReader _key =
        LockKeyReader.OfRequest(services.GetRequiredService<RouteCatalog>(), typeof(TRequest));

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        _locks.RunAsync(_key, request!, typeof(TRequest), token => next.InvokeAsync(request, token), cancellationToken);
}
