using System.Diagnostics.CodeAnalysis;
using Catga.Dispatch;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster;

/// <summary>The base class of <see cref="ForwardToOwnerAttribute{TOwner}"/>.</summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public abstract class ForwardToOwnerAttribute : Attribute
{
    private protected ForwardToOwnerAttribute(Type ownerType, string member) =>
        (OwnerType, Member) = (ownerType, member);

    /// <summary>The keyed task, or the type of the state that is claimed.</summary>
    public Type OwnerType { get; }

    /// <summary>The property of the request that contains the key.</summary>
    public string Member { get; }

    /// <summary>The name that was passed to <c>AddSingletonTasks</c>.</summary>
    /// <value>
    /// Required only if the task is registered under several names, or if this node does not run the task.
    /// </value>
    public string? TaskName { get; init; }
}

/// <summary>
/// Runs the handler on the node that owns the request's key. The handler gets the owner's in-memory state from
/// <see cref="IOwnedKey{TOwner}"/>.
/// </summary>
/// <remarks>
/// The request is always serialized and handled in its own service scope, even if the sending node owns the key. The
/// attribute overrides <see cref="ForwardToLeaderAttribute"/> and <see cref="LeaderOnlyAttribute"/> on the assembly.
/// </remarks>
/// <typeparam name="TOwner">A keyed task, or a type that is registered with <c>AddKeyClaims</c>.</typeparam>
/// <param name="member">
/// The public property of the request that contains the key: a string, an integer, an enum or a <see cref="Guid"/>.
/// Its <c>ToString()</c> must match the owner's key exactly, so a <see cref="Guid"/> is lowercase with hyphens.
/// </param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
[PipelineBehavior(typeof(ForwardToOwnerBehavior<,>), Order = BehaviorOrder.ForwardToOwner)]
public sealed class ForwardToOwnerAttribute<TOwner>(string member) : ForwardToOwnerAttribute(typeof(TOwner), member)
    where TOwner : class;

/// <summary>
/// Sends a request to the owner of its key. <see cref="ForwardToOwnerAttribute{TOwner}"/> adds this behavior.
/// </summary>
/// <remarks>
/// For a handler that you register with <c>AddRequestHandler</c>, also add this behavior with
/// <c>AddPipelineBehavior</c> and <see cref="BehaviorOrder.ForwardToOwner"/>.
/// </remarks>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="services">The application's services.</param>
[Lifetime(ServiceLifetime.Singleton)]
[RequiresRegistration(typeof(IKeyOwnerRouter), RequiresRegistrationAttribute.Cluster, StopsDevelopment = true)]
public sealed class ForwardToOwnerBehavior<
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] TRequest, TResponse>(
    IServiceProvider services)
    : IPipelineBehavior<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    private readonly IKeyOwnerRouter _router = services.GetService<IKeyOwnerRouter>()
        ?? throw new InvalidOperationException(
            "A handler uses [ForwardToOwner], but the application does not call AddCatgaCluster(). Add this call where "
            + "you register the services.");

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        _router.SendUnlessAdmitted<TResponse>(request, typeof(TRequest), cancellationToken) is { } forwarded
            ? forwarded
            : next.InvokeAsync(request, cancellationToken);
}

/// <summary>Decides whether a request runs in the current flow, or goes to the owner of its key.</summary>
internal interface IKeyOwnerRouter
{
    /// <summary>Sends a request to its owner; returns null if it is already running there.</summary>
    ValueTask<CatgaResult<TResponse>>? SendUnlessAdmitted<TResponse>(
        object request, Type messageType, CancellationToken cancellationToken);
}
