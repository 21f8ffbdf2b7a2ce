namespace Catga;

/// <summary>
/// Sets the name that identifies a message outside this process: on a bus, in an outbox, or in a forwarded command.
/// </summary>
/// <remarks>
/// Without this attribute, the name is the full type name. Messages that are already stored or sent can then no longer
/// be read after you rename or move the type. Put a version into the name: <c>[MessageName("orders.create.v1")]</c>.
/// </remarks>
/// <param name="name">The name. It must be unique among all messages of the application and must not be empty.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class MessageNameAttribute(string name) : Attribute
{
    /// <summary>The name.</summary>
    public string Name { get; } = name;

    /// <summary>
    /// The names that the message had before, with the oldest first. Messages that are stored or sent under them still
    /// arrive. A type without this attribute had its full name, such as <c>Shop.OrderPlaced</c>.
    /// </summary>
    /// <remarks>
    /// Repeats are recognized under the first of these names, so that old and new replicas agree. Keep it in its place.
    /// </remarks>
    /// <value>Default: none.</value>
    public string[] FormerNames { get; set; } = [];
}
