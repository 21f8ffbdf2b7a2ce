using System.ComponentModel;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>
/// Connects a message type to its chain. The generator creates one route for each message that has a handler.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class Route
{
    private protected Route(Type messageType, string messageName)
    {
        MessageType = messageType;
        MessageName = messageName;
    }

    /// <summary>The type of the message.</summary>
    public Type MessageType { get; }

    /// <summary>The name that identifies the message outside this process.</summary>
    public string MessageName { get; }

    /// <summary>Whether the message is internal to Catga, such as a lock request.</summary>
    internal bool IsInternal => MessageName.StartsWith("catga.", StringComparison.Ordinal);

    /// <summary>Whether Catga sends the message although the application has asked for nothing.</summary>
    internal bool IsBackground => MessageName.StartsWith("catga.background.", StringComparison.Ordinal);

    /// <summary>The number of the chain. See <see cref="Slot{TChain}"/>.</summary>
    internal abstract int Slot { get; }

    /// <summary>
    /// The service type under which the application can register handlers that replace the route's handler or run
    /// beside it.
    /// </summary>
    internal abstract Type HandlerService { get; }

    /// <summary>Registers the classes of the chain, unless the application has already registered them.</summary>
    internal abstract void Register(ChainPartRegistrar parts);

    /// <summary>Passes the types of the request to a visitor. Routes of other messages do nothing.</summary>
    internal virtual void Accept(IRequestRouteVisitor visitor)
    {
    }

    /// <summary>Creates a chain from the instances of one container or scope.</summary>
    internal abstract Chain CreateChain(BoundRoute bound, IServiceProvider services);

    /// <summary>Creates a chain that opens a new scope for each message, for a sender that has no scope.</summary>
    internal abstract Chain CreateScopeOpeningChain(BoundRoute bound, IServiceScopeFactory scopes);

    /// <summary>Creates a chain that is rebuilt for each message, because a handler or behavior is transient.</summary>
    internal abstract Chain CreateTransientChain(BoundRoute bound, IServiceProvider services);
}
