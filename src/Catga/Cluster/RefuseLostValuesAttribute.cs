namespace Catga.Cluster;

/// <summary>
/// Rejects a forwarded command if its handler would not receive the values that were sent. Without this attribute, the
/// command runs and Catga logs a warning. On an assembly, the attribute applies to all commands in it.
/// </summary>
/// <remarks>
/// If the sender and the leader run releases in which the command has different members, the error is
/// <see cref="ClusterErrorCodes.UnknownMessage"/>. Only one of the two releases needs the attribute. If a value is in a
/// member that is non-public or declared as <see cref="object"/>, the error is <see cref="CatgaErrorCodes.Invalid"/> on
/// every node, even in a single-node cluster.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Assembly, Inherited = false)]
public sealed class RefuseLostValuesAttribute : Attribute;
