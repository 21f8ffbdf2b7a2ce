namespace Catga.Dispatch;

/// <summary>A behavior that the application added at run time, with its registered class, which can be open.</summary>
internal abstract class RunTimeBehavior(ChainPart service)
{
    internal ChainPart Service { get; } = service;

    /// <summary>The only request that the behavior is for; null when it is for all requests that it fits.</summary>
    internal virtual Type? MessageType => null;

    /// <summary>Whether Catga adds the behavior because of the other behaviors of a request.</summary>
    internal bool DependsOnChain { get; init; }

    /// <summary>The part that the behavior adds to the chain of a request, or null when it does not apply.</summary>
    internal abstract BehaviorPart? PartFor(HandlerRoute route);
}

/// <summary>A behavior that was added to one request.</summary>
internal sealed class RequestSpecificBehavior(Type messageType, BehaviorPart part) : RunTimeBehavior(part)
{
    internal override Type MessageType { get; } = messageType;

    internal override BehaviorPart? PartFor(HandlerRoute route) => route.MessageType == MessageType ? part : null;
}
