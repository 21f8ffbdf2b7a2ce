namespace Catga.Cluster.Database;

/// <summary>Records the registration call that chose the lease store.</summary>
/// <param name="Call">The call, as an error message shows it. Only an equal call may follow it.</param>
internal sealed record LeaseStoreChoice(string Call);
