using System.ComponentModel;
using Catga.Dispatch;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster;

/// <summary>
/// Runs the handler on the leader. Other nodes forward its requests and return the leader's result. On an assembly, the
/// attribute applies to all handlers in it.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
[PipelineBehavior(typeof(ForwardToLeaderBehavior<,>), Order = BehaviorOrder.Forward)]
public sealed class ForwardToLeaderAttribute : Attribute;

/// <summary>
/// Handles requests on the leader, and forwards them from other nodes. <see cref="ForwardToLeaderAttribute"/> or
/// <c>AddForwardToLeaderBehavior</c> adds this behavior to a handler.
/// </summary>
/// <remarks>
/// Behaviors with a higher order run only on the leader. If there is no leader, the request waits up to
/// <c>Cluster:Forwarding:Timeout</c> for one, and then fails with <see cref="ClusterErrorCodes.NoLeader"/>. If this
/// node loses leadership during a transaction, the next leader runs the request, unless the transaction was committed.
/// </remarks>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="gate">Decides whether the request may run on this node.</param>
[Lifetime(ServiceLifetime.Singleton)]
[RequiresRegistration(typeof(IClusterGate), RequiresRegistrationAttribute.Cluster, StopsDevelopment = true)]
public sealed class ForwardToLeaderBehavior<TRequest, TResponse>(IClusterGate gate)
    : IPipelineBehavior<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    /// <summary>The constructor that is used if the application has no cluster.</summary>
    /// <exception cref="InvalidOperationException">Always thrown. The message identifies the missing call.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ForwardToLeaderBehavior()
        : this(IClusterGate.Missing("ForwardToLeader"))
    {
    }

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        gate.HandleAsync<TRequest, TResponse, TNext>(request, next, canForward: true, cancellationToken);
}
