namespace Catga;

/// <summary>
/// Runs the handler again for a command with a duplicate <see cref="IIdentified.MessageId"/>, in a service set up with
/// <c>WithDatabase</c> or <c>WithReplicatedStore</c>. In other applications, it suppresses the related startup warning.
/// </summary>
/// <remarks>
/// A transaction still detects the duplicates that Catga itself causes, such as a repeated job run. A command that a
/// follower forwards also runs once for each ID.
/// </remarks>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class NotHandledOnceAttribute : Attribute;
