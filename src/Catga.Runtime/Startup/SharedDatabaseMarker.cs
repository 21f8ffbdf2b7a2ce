namespace Catga.Startup;

/// <summary>Registered if the store is a database, which other processes can use concurrently.</summary>
/// <param name="ElectsLeader">Whether the database is the cluster engine by default, not by explicit choice.</param>
internal sealed record SharedDatabaseMarker(bool ElectsLeader);
