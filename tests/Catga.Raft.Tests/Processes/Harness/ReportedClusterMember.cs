namespace Catga.Raft.Tests.Processes.Harness;

/// <summary>A member as a node lists it.</summary>
internal sealed record ReportedClusterMember(string? Node, Uri Endpoint, bool Voter, bool Connected);
