namespace Catga.Cluster;

/// <summary>
/// Refuses a forwarded command if its handler would not get the values that were sent. Without the attribute, such a
/// command runs, and the log has a warning. On an assembly, the attribute applies to all of its commands.
/// </summary>
/// <remarks>
/// If the sender and the leader run releases in which the command has different members, the error is
/// <see cref="ClusterErrorCodes.UnknownMessage"/>. It is enough that one of the two releases has the attribute. If a
/// value is in a member that is not public, or is declared as <see cref="object"/>, the error is
/// <see cref="CatgaErrorCodes.Invalid"/> on every node, also if there is only one.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Assembly, Inherited = false)]
public sealed class RefuseLostValuesAttribute : Attribute;
