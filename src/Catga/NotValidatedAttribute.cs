namespace Catga;

/// <summary>
/// Tells Catga to ignore the data annotations on a handler's request. <c>WithDatabase</c> and
/// <c>WithReplicatedStore</c> do not validate them, and Catga does not warn at startup that they are unchecked.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class NotValidatedAttribute : Attribute;
