namespace Catga.Owners.Load.Clusters;

/// <summary>The names of the clusters that can be compared.</summary>
internal static class ComparedClusters
{
    public const string Postgres = "postgres";
    public const string Raft = "raft";
    public const string Orleans = "orleans";

    /// <summary>Returns the name of the same side with the libraries of another commit.</summary>
    public static string ReleaseOf(string side) => $"release-{side}";
}
