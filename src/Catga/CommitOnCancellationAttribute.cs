namespace Catga;

/// <summary>
/// Declares that a handler succeeds only when its work is complete, so Catga commits it even after cancellation. By
/// default, a success after a cancellation is rolled back, because the handler may have stopped early.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class CommitOnCancellationAttribute : Attribute;
