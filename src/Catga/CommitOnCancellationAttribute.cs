namespace Catga;

/// <summary>
/// Declares that a handler succeeds only when its work is complete, so Catga commits it even after cancellation. Use it
/// on a handler that checks its token or catches exceptions, but never returns success for partial work.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class CommitOnCancellationAttribute : Attribute;
