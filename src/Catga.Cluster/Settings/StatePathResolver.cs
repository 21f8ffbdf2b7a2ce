using Catga.Raft.Hosting.Storage;

namespace Catga.Cluster.Settings;

/// <summary>Makes a relative state folder independent of the directory in which the process starts.</summary>
internal static class StatePathResolver
{
    public static string? Resolve(string? path, string contentRoot)
    {
        // The validation reports a path that is not valid.
        if (string.IsNullOrWhiteSpace(path) || path.Contains('\0') || contentRoot.Length == 0
            || Path.IsPathRooted(path))
        {
            return path;
        }

        // Preview 9 and earlier stored the data below the working directory.
        return HasState(path) ? Path.GetFullPath(path) : Path.GetFullPath(path, Path.GetFullPath(contentRoot));
    }

    public static bool HasRaftState(string? path) =>
        NodeFolders(path).Any(node => File.Exists(Path.Combine(node, IdentityFile.Name)));

    private static bool HasState(string path) => HasRaftState(path)
        || NodeFolders(path).Any(node => Path.GetFileName(node).StartsWith("dotnext-", StringComparison.Ordinal));

    private static IEnumerable<string> NodeFolders(string? path) =>
        Directory.Exists(path) ? Directory.EnumerateDirectories(path, "*", new EnumerationOptions()) : [];
}
