namespace Catga;

/// <summary>
/// Runs the handler of a command or of an event without a transaction, in a service that <c>UseDatabase</c> or
/// <c>UseReplicatedStore</c> has set up. Use it for a handler that takes long, or that begins transactions itself. In
/// other programs, the start does not warn that the handler has an outbox and no transaction.
/// </summary>
/// <remarks>
/// The handler must save its own changes. Its messages and its reply are stored after it has returned, so a crash in
/// between loses the messages, and lets a repeat run the handler again.
/// </remarks>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class NotTransactionalAttribute : Attribute;
