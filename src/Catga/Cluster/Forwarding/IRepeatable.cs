namespace Catga.Cluster.Forwarding;

/// <summary>
/// Marks a request that does no harm if it runs twice. The leader does not retain its answer, and the sender repeats it
/// if its outcome is unknown, even on a new leader.
/// </summary>
internal interface IRepeatable;
