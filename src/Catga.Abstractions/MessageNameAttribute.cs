namespace Catga;

/// <summary>
/// Sets the name that identifies a message outside this process: on a bus, in an outbox, or in a forwarded command.
/// </summary>
/// <remarks>
/// Without this attribute, the name is the full type name, so messages that are already stored or sent become
/// unreadable if you rename or move the type. Include a version in the name: <c>[MessageName("orders.create.v1")]</c>.
/// </remarks>
/// <param name="name">The name. It must be unique among all messages of the application and must not be empty.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class MessageNameAttribute(string name) : Attribute
{
    /// <summary>The name.</summary>
    public string Name { get; } = name;

    /// <summary>
    /// The message's previous names, oldest first. Messages stored or sent under these names are still delivered. A
    /// type that did not have this attribute used its full name, such as <c>Shop.OrderPlaced</c>.
    /// </summary>
    /// <remarks>
    /// Catga detects duplicates under the first of these names, so that old and new replicas agree. Keep that name
    /// first.
    /// </remarks>
    /// <value>Default: none.</value>
    public string[] FormerNames { get; set; } = [];
}
