namespace Catga;

/// <summary>
/// Runs a command handler or event handler without a transaction, in a service set up with <c>WithDatabase</c> or
/// <c>WithReplicatedStore</c>. Use it for a handler that is long-running or begins its own transactions. In other
/// applications, it suppresses the startup warning that the handler has an outbox but no transaction.
/// </summary>
/// <remarks>
/// The handler must save its own changes. Its messages and reply are stored after it returns, so a crash in between
/// loses the messages and lets a duplicate run the handler again.
/// </remarks>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class NotTransactionalAttribute : Attribute;
