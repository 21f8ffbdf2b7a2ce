namespace Catga;

/// <summary>
/// Runs the handler again for a command with a duplicate <see cref="IIdentified.MessageId"/>, in a service set up with
/// <c>WithDatabase</c> or <c>WithReplicatedStore</c>. In other applications, it suppresses the related startup warning.
/// </summary>
/// <remarks>
/// Catga still detects the duplicates that it causes itself, such as a repeated job run, or a follower's second attempt
/// to forward one command. The owner of a key also repeats its recent replies.
/// </remarks>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class NotHandledOnceAttribute : Attribute;
