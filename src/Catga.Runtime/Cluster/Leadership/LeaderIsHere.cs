namespace Catga.Cluster.Leadership;

/// <summary>Tells the gate that this node has become the leader, so the forwarder has returned a command.</summary>
/// <remarks>It travels in the details of an error, because a decorator of the forwarder can copy the error.</remarks>
/// <param name="CommandId">Distinguishes the signal from an error that a handler has returned.</param>
internal readonly record struct LeaderIsHere(Guid CommandId)
{
    private const string Key = "returnedCommand";

    public CatgaError ToError() => ClusterErrors.NotLeader(null) with
    {
        Details = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal)
        {
            [Key] = [CommandId.ToString()],
        },
    };

    public bool IsIn(CatgaError? error) =>
        error?.Details?.GetValueOrDefault(Key) is [var id] && id == CommandId.ToString();
}
