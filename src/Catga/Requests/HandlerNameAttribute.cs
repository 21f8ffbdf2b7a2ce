namespace Catga;

/// <summary>Gives an event handler a stable name that survives renaming or moving its class.</summary>
/// <remarks>
/// Catga records the handler's successes under this name. The default is the full class name. A handler with a new name
/// counts as a different handler, unless <see cref="FormerNames"/> contains the old name.
/// </remarks>
/// <param name="name">The name, which must be unique among the event's handlers.</param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class HandlerNameAttribute(string name) : Attribute
{
    /// <summary>The name.</summary>
    public string Name { get; } = name;

    /// <summary>
    /// The handler's previous names, oldest first. A class that did not have this attribute used its full name.
    /// </summary>
    /// <remarks>Records and runs use the first of these names, so that old and new replicas agree.</remarks>
    /// <value>Default: none.</value>
    public string[] FormerNames { get; set; } = [];
}
