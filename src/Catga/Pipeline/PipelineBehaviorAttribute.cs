namespace Catga;

/// <summary>Adds a behavior to the chain of one or more handlers, at compile time.</summary>
/// <remarks>
/// <para>
/// On a handler, the behavior runs for that handler's requests. On the assembly, it runs for every handler in the
/// assembly whose request satisfies the behavior's constraints. You can also put it on a custom attribute, and then put
/// that attribute on a handler or the assembly. For example, an <c>[Audited]</c> attribute can have
/// <c>[PipelineBehavior(typeof(AuditBehavior&lt;,&gt;))]</c>.
/// </para>
/// <para>
/// If a behavior is declared more than once for a handler, it runs once, with the order of the most specific
/// declaration. A declaration on the handler is more specific than one on an attribute, which is more specific than one
/// on the assembly.
/// </para>
/// </remarks>
/// <param name="behaviorType">
/// A class that implements <see cref="IPipelineBehavior{TRequest, TResponse}"/> or
/// <see cref="IStreamPipelineBehavior{TRequest, TItem}"/>. Write an open generic class as
/// <c>typeof(MyBehavior&lt;,&gt;)</c>.
/// </param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, AllowMultiple = true, Inherited = false)]
public sealed class PipelineBehaviorAttribute(Type behaviorType) : Attribute
{
    /// <summary>The behavior.</summary>
    public Type BehaviorType { get; } = behaviorType;

    /// <summary>
    /// The position of the behavior in the chain. A behavior with a lower order runs first and wraps the others.
    /// </summary>
    /// <value>
    /// Any number. The built-in behaviors use the negative values in <see cref="BehaviorOrder"/>. Default: 0. Behaviors
    /// with the same order run in this sequence: those declared on the assembly, on an attribute and on the handler,
    /// and then those added at run time. Within each group, they run in declaration order.
    /// </value>
    public int Order { get; init; }
}
