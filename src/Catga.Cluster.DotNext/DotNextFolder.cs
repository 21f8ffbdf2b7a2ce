namespace Catga.Cluster.DotNext;

/// <summary>The folder of a node's log. Like the node's ID, its name follows the address.</summary>
internal static class DotNextFolder
{
    private const string Prefix = "dotnext-";

    /// <summary>Creates and returns the folder; null without <c>Cluster:PersistentStatePath</c>.</summary>
    /// <exception cref="InvalidOperationException">The node's log is under its former address.</exception>
    public static string? Open(RaftClusterConfiguration settings)
    {
        if (settings.PersistentStatePath is not { } path)
            return null;

        DirectoryInfo parent = Directory.CreateDirectory(path);
        string own = Path.Combine(parent.FullName, NameOf(settings.LocalAddress));
        if (!Directory.Exists(own) && FindFormer(parent, settings) is { } former)
        {
            throw new InvalidOperationException(
                "The address of this node seems to have changed. DotNext would start with an empty log instead of the "
                + $"one in '{former.FullName}', so fencing tokens would decrease. Rename that folder to "
                + $"'{Path.GetFileName(own)}', and delete the file 'members' in it. If it belongs to another node, "
                + "give this one its own Cluster:PersistentStatePath.");
        }

        return Directory.CreateDirectory(own).FullName;
    }

    // Members can share a path. A node that joins learns the term from the others, and a worker never leads.
    private static DirectoryInfo? FindFormer(DirectoryInfo parent, RaftClusterConfiguration settings) =>
        settings.JoinsExisting || settings.HasNoServer
            ? null
            : parent.EnumerateDirectories($"{Prefix}*")
                .ExceptBy(
                    settings.Members.Append(RaftClusterConfiguration.NoEndpoint).Select(each => NameOf(new Uri(each))),
                    folder => folder.Name,
                    StringComparer.Ordinal)
                .MaxBy(folder => folder.LastWriteTimeUtc);

    private static string NameOf(Uri address) => Prefix + address.Authority.Replace(':', '-');
}
