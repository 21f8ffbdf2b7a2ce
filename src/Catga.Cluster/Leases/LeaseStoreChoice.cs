namespace Catga.Cluster.Leases;

/// <summary>Records the registration call that chose the lease store.</summary>
/// <param name="Call">The call, as an error message shows it. Only an equal call may follow it.</param>
/// <param name="FindDatabase">Identifies the database; null if the store is not one.</param>
internal sealed record LeaseStoreChoice(string Call, Func<IServiceProvider, Guid?>? FindDatabase = null);
