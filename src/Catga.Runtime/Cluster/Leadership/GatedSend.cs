using Catga.Execution;

namespace Catga.Cluster.Leadership;

/// <summary>A request that <see cref="ClusterGate"/> routes, and the rest of its chain.</summary>
internal readonly record struct GatedSend<TRequest, TNext>(
    TRequest Request, TNext Next, GatedMessage Message, CommandContext Context, bool CanForward)
{
    /// <summary>Whether the leader treats the request as if a follower had forwarded it.</summary>
    internal bool IsSeparate { get; init; }

    /// <summary>Whether a second send on the leader with the same ID gets the first reply.</summary>
    internal bool HasId { get; init; }

    /// <summary>Checks that forwarding would not change the request or its response; null if nothing does.</summary>
    internal IForwardabilityValidator? Check { get; init; }
}

/// <summary>The message of a request: the request itself, or the message of another library that it wraps.</summary>
internal readonly record struct GatedMessage(object Value, Type Type, bool IsQuery, WrappedMessage? Wrapped)
{
    internal static GatedMessage Of<TRequest, TResponse>(TRequest request)
        where TRequest : IRequest<TResponse> => WrappedMessage.In(request) is { } wrapped
            ? new(wrapped.Message, wrapped.MessageType, wrapped.IsQuery, wrapped)
            : new(request, typeof(TRequest), request is IQuery<TResponse>, Wrapped: null);
}
