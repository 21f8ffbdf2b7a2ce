namespace Catga;

/// <summary>Tells the generator to skip a handler. You can still register the handler yourself.</summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class NotRegisteredAttribute : Attribute;
