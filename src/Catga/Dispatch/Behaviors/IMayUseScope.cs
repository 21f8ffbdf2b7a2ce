namespace Catga.Dispatch;

/// <summary>A singleton behavior that needs the services of the sender's scope, but only for some messages.</summary>
/// <remarks>A scoped behavior would make each scope create the chain again, for every message.</remarks>
internal interface IMayUseScope
{
    bool NeedsScope(Type message);

    /// <summary>Creates a behavior of the same class for one scope.</summary>
    object CreateFor(IServiceProvider services);
}
