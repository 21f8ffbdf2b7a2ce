namespace Catga;

/// <summary>Gives the handler of an event a name that stays when its class is renamed or moved.</summary>
/// <remarks>
/// Catga remembers under this name that the handler has succeeded. By default, it is the full name of the class. Under
/// a new name, the handler runs once more for the events that are delivered again.
/// </remarks>
/// <param name="name">The name. No other handler of the same event may have it.</param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class HandlerNameAttribute(string name) : Attribute
{
    /// <summary>The name.</summary>
    public string Name { get; } = name;
}
