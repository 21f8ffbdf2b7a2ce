namespace Catga.Inbox;

/// <summary>
/// Handles a request only once, and returns the original reply to duplicates. The request must implement
/// <see cref="IIdentified"/>. Use the attribute on a handler, or on the assembly for all requests that have an ID.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
[PipelineBehavior(typeof(InboxBehavior<,>), Order = BehaviorOrder.Inbox)]
public sealed class HandledOnceAttribute : Attribute;
