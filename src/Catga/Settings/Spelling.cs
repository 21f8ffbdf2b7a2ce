namespace Catga.Settings;

/// <summary>Recognizes names that were probably misspelt.</summary>
internal static class Spelling
{
    private const int LettersForEachMistake = 5;
    private const int LettersForEachSuggestedChange = 3;

    /// <summary>Whether two names differ by at most one added, removed or replaced letter in every five.</summary>
    public static bool IsSimilar(string name, string known) =>
        DistanceBetween(name.ToUpperInvariant(), known.ToUpperInvariant())
            <= Math.Max(name.Length, known.Length) / LettersForEachMistake;

    /// <summary>
    /// Returns the closest known name; null if all differ in more than a third of their letters. This is more lenient
    /// than <see cref="IsSimilar"/>, so use it only for the text of a message.
    /// </summary>
    public static string? Suggest(string name, IEnumerable<string> known) => (
        from candidate in known
        let distance = DistanceBetween(name.ToUpperInvariant(), candidate.ToUpperInvariant())
        where distance <= Math.Max(name.Length, candidate.Length) / LettersForEachSuggestedChange
        orderby distance
        select candidate).FirstOrDefault();

    /// <summary>The Levenshtein distance.</summary>
    private static int DistanceBetween(string one, string other)
    {
        int[] former = [.. Enumerable.Range(0, other.Length + 1)];
        for (int row = 1; row <= one.Length; row++)
        {
            int[] current = new int[other.Length + 1];
            current[0] = row;
            for (int column = 1; column <= other.Length; column++)
            {
                int replaced = former[column - 1] + (one[row - 1] == other[column - 1] ? 0 : 1);
                current[column] = Math.Min(replaced, Math.Min(former[column], current[column - 1]) + 1);
            }

            former = current;
        }

        return former[^1];
    }
}
