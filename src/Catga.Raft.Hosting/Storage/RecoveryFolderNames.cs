namespace Catga.Raft.Hosting.Storage;

/// <summary>The names of folders that a recovery creates. They are renamed when they are complete.</summary>
/// <remarks>
/// These names never collide with the folder of a node. In that name, a percent sign is always followed by a
/// hexadecimal digit or another percent sign.
/// </remarks>
internal static class RecoveryFolderNames
{
    private const string RestoringSuffix = "%restoring";
    private const string RecoveredSuffix = "%recovered";
    private const string KeptSuffix = "%kept-";

    /// <summary>The name during the restore of a backup.</summary>
    public static string Restoring(string folder) => folder + RestoringSuffix;

    /// <summary>The name during the recovery of a surviving node.</summary>
    public static string Recovered(string folder) => folder + RecoveredSuffix;

    /// <summary>The name under which the old folder of a surviving node is kept.</summary>
    public static string Kept(string folder, string date) => $"{folder}{KeptSuffix}{date}";

    /// <summary>Returns the final path of a complete folder that may have a temporary name, or null.</summary>
    public static string? PlaceOf(string folder)
    {
        bool isNode = File.Exists(Path.Combine(folder, IdentityFile.Name))
            && !folder.EndsWith(RestoringSuffix, StringComparison.Ordinal)
            && !Path.GetFileName(folder).Contains(KeptSuffix, StringComparison.Ordinal);
        if (!isNode)
            return null;
        return folder.EndsWith(RecoveredSuffix, StringComparison.Ordinal) ? folder[..^RecoveredSuffix.Length] : folder;
    }

    /// <summary>
    /// Throws an exception if the folder of the node is missing because a recovery was interrupted. Otherwise the node
    /// would start without its state.
    /// </summary>
    public static void Refuse(string folder)
    {
        if (File.Exists(Path.Combine(folder, IdentityFile.Name)))
            return;
        if (Directory.Exists(Restoring(folder)))
        {
            throw new NodeStorageException(
                $"The restore of a backup to {folder} was not finished. Restore it again, or delete "
                + $"{Restoring(folder)}.");
        }

        if (Directory.Exists(Recovered(folder)))
        {
            throw new NodeStorageException(
                $"The recovery of the state in {folder} was not finished. Run the recovery again: the "
                + $"state is in {Recovered(folder)}.");
        }
    }
}
