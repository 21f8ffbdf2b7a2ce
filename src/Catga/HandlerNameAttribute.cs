namespace Catga;

/// <summary>Gives the handler of an event a name that stays when its class is renamed or moved.</summary>
/// <remarks>
/// Catga remembers under this name that the handler has succeeded. By default, it is the full name of the class. Under
/// a new name, it counts as another handler, unless <see cref="FormerNames"/> has the old one.
/// </remarks>
/// <param name="name">The name. No other handler of the same event may have it.</param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class HandlerNameAttribute(string name) : Attribute
{
    /// <summary>The name.</summary>
    public string Name { get; } = name;

    /// <summary>
    /// The names that the handler had before, with the oldest first. A class without this attribute had its full name.
    /// </summary>
    /// <remarks>Records and runs have the first of these names, so that old and new replicas agree.</remarks>
    /// <value>Default: none.</value>
    public string[] FormerNames { get; set; } = [];
}
