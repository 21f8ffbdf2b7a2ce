namespace Catga;

/// <summary>
/// Declares that each success of a handler is complete, so Catga commits it even after a cancellation. Use it on a
/// handler that reads its token or catches exceptions, but never returns a success for part of its work.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class CommitOnCancellationAttribute : Attribute;
