using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Folders;

/// <summary>Checks the dependencies between folders. Only the top-level folders count.</summary>
internal static class FolderDependencyRule
{
    /// <summary>Finds circular dependencies between folders, including indirect ones.</summary>
    /// <remarks>
    /// Registrations can use the classes of all folders, so no other folder can use a registration. The root can use every
    /// folder, because an attribute names the behavior that does its work.
    /// </remarks>
    internal static IEnumerable<RuleViolation> CheckCircles(IReadOnlyList<FolderDependency> arrows)
    {
        FolderDependency[] betweenFolders = [.. arrows.Where(arrow => arrow.From.Length > 0)];
        FolderDependency[] oneOfEachPair = [.. betweenFolders.DistinctBy(arrow => (arrow.From, arrow.To))];
        var waysBack = oneOfEachPair.ToDictionary(
            arrow => (arrow.From, arrow.To), arrow => WayBack(oneOfEachPair, arrow));
        return
            from arrow in betweenFolders
            let wayBack = waysBack[(arrow.From, arrow.To)]
            where wayBack.Length > 0
            select new RuleViolation(
                arrow.Place,
                $"{arrow.From} uses {arrow.Type} of {Name(arrow.To)}, which uses {arrow.From} ({wayBack})",
                "Remove one of the two dependencies: move the type, or use an interface");
    }

    /// <summary>Finds places where a folder uses one of the folders that it must not use.</summary>
    internal static IEnumerable<RuleViolation> CheckClosed(
        IReadOnlyList<FolderDependency> arrows, string folder, params string[] closed) =>
        from arrow in arrows
        where arrow.From == folder && closed.Contains(arrow.To, StringComparer.Ordinal)
        select new RuleViolation(
            arrow.Place, $"{folder} uses {arrow.Type} of {arrow.To}", $"{folder} must not use {string.Join(", ", closed)}");

    // Finds the shortest dependency path that leads back from the used folder.
    private static string WayBack(IReadOnlyList<FolderDependency> arrows, FolderDependency arrow)
    {
        Dictionary<string, string> ways = new(StringComparer.Ordinal) { [arrow.To] = Name(arrow.To) };
        Queue<string> ahead = new([arrow.To]);
        while (ahead.TryDequeue(out string? folder))
        {
            foreach (FolderDependency next in arrows.Where(each => each.From == folder))
            {
                if (ways.TryAdd(next.To, $"{ways[folder]} → {Name(next.To)} at {next.Place}"))
                    ahead.Enqueue(next.To);
            }
        }

        return ways.GetValueOrDefault(arrow.From, "");
    }

    private static string Name(string folder) => folder.Length == 0 ? "the root" : folder;
}
