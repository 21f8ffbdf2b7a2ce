namespace Catga.Dispatch;

/// <summary>
/// Specifies the method that registers what a behavior, a handler attribute or a service needs. If the application does
/// not call it, the startup check reports that instead of the missing service.
/// </summary>
/// <param name="service">A service that the method registers.</param>
/// <param name="call">The method, such as <c>AddCatgaCluster()</c>.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Interface)]
internal sealed class RequiresRegistrationAttribute(Type service, string call) : Attribute
{
    /// <summary>The calls that register a store.</summary>
    internal const string AnyStore =
        "WithDatabase<TContext>(), WithReplicatedStore(), AddCatgaEntityFramework<TContext>() or AddReplicatedStore()";

    /// <summary>The call that registers a cluster.</summary>
    internal const string Cluster = "AddCatgaCluster()";

    /// <summary>Whether a missing call fails startup in Development, regardless of the setup calls used.</summary>
    public bool StopsDevelopment { get; set; }

    internal Type Service { get; } = service;

    internal string Call { get; } = call;
}
