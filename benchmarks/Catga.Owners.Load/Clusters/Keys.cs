namespace Catga.Owners.Load.Clusters;

/// <summary>Creates the names of keys.</summary>
internal static class Keys
{
    /// <summary>The prefix of the keys that keyed tasks own. All other keys are claimed.</summary>
    public const string Tasks = "task";

    public static string[] Create(string prefix, int count) =>
        [.. Enumerable.Range(0, count).Select(number => $"{prefix}-{number}")];
}
