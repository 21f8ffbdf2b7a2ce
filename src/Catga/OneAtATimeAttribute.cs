using Catga.Dispatch;
using Catga.KeyedLocks;
using Microsoft.Extensions.DependencyInjection;

namespace Catga;

/// <summary>
/// Lets handlers take turns if their messages have the same key, on all replicas and from any origin. The handler runs
/// in a transaction, and the next one with this key sees what it has saved.
/// </summary>
/// <remarks>
/// Only the values are compared, as text and without regard to case. So the handlers of different commands and events
/// wait for each other, also if their members have different names.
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

/// <summary>Waits until no other handler has the key. <see cref="OneAtATimeAttribute"/> adds it to a chain.</summary>
/// <typeparam name="TRequest">The request.</typeparam>
/// <typeparam name="TResponse">The response.</typeparam>
/// <param name="services">The services of the application.</param>
[Lifetime(ServiceLifetime.Singleton)]
public sealed class OneAtATimeBehavior<TRequest, TResponse>(IServiceProvider services)
    : IPipelineBehavior<TRequest, TResponse>
{
    private readonly KeyedLockTable _turns = KeyedLockTable.Of(services);
    private readonly LockKeyReader _key =
        LockKeyReader.OfRequest(services.GetRequiredService<RouteCatalog>(), typeof(TRequest));

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        _turns.RunAsync(
            _key.Read(request!), typeof(TRequest), token => next.InvokeAsync(request, token), cancellationToken);
}
