namespace Catga;

/// <summary>
/// Tells <c>WithDatabase</c> and <c>WithReplicatedStore</c> not to apply the data annotations and the registered
/// validators of a handler's request.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class NotValidatedAttribute : Attribute;
