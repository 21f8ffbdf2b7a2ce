namespace Catga;

/// <summary>Sets the order in which the handlers of the same notification run.</summary>
/// <param name="order">
/// Handlers with a lower order run earlier. The default is 0. Handlers with the same order run in the order in which
/// their modules were registered (referenced projects first), and within a project by full type name.
/// </param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class HandlerOrderAttribute(int order) : Attribute
{
    /// <summary>Handlers with a lower order run earlier.</summary>
    public int Order { get; } = order;
}
