using System.ComponentModel;
using Catga.Dispatch;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster;

/// <summary>
/// Runs the handler on the leader. Other nodes reject its requests with the error
/// <see cref="ClusterErrorCodes.NotLeader"/>. On an assembly, the attribute applies to all of its handlers.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
[PipelineBehavior(typeof(LeaderOnlyBehavior<,>), Order = BehaviorOrder.LeaderOnly)]
public sealed class LeaderOnlyAttribute : Attribute;

/// <summary>
/// Accepts requests only on the leader. <see cref="LeaderOnlyAttribute"/> or <c>AddLeaderOnlyBehavior</c> adds this
/// behavior to a handler.
/// </summary>
/// <remarks>
/// The handler's cancellation token is canceled when this node loses leadership. If that happens before the handler
/// returns, the result is <see cref="ClusterErrorCodes.OutcomeUnknown"/>, regardless of what the handler returns. With
/// a transaction, the outcome can be known: the command returns its result if it was committed, and is rejected if it
/// changed nothing. Handler exceptions reach the caller unchanged.
/// </remarks>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="gate">Decides whether the request may run on this node.</param>
[Lifetime(ServiceLifetime.Singleton)]
[RequiresRegistration(typeof(IClusterGate), RequiresRegistrationAttribute.Cluster, StopsDevelopment = true)]
public sealed class LeaderOnlyBehavior<TRequest, TResponse>(IClusterGate gate) : IPipelineBehavior<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    /// <summary>The constructor that is used if the application has no cluster.</summary>
    /// <exception cref="InvalidOperationException">Always thrown. The message identifies the missing call.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public LeaderOnlyBehavior()
        : this(IClusterGate.Missing("LeaderOnly"))
    {
    }

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        gate.HandleAsync<TRequest, TResponse, TNext>(request, next, canForward: false, cancellationToken);
}
