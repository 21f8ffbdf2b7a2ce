namespace Catga;

/// <summary>Reduces an error whose text a store has refused. The log has the whole text.</summary>
internal static class PlainText
{
    /// <summary>Stands for an error of which no form can be stored.</summary>
    internal const string Substitute = "See the log.";

    private const int Longest = 200;

    /// <summary>Shortens a text, and replaces the characters that a column with three bytes for each refuses.</summary>
    internal static string Reduce(string text)
    {
        string plain = string.Concat(text.EnumerateRunes().Select(rune => rune.IsBmp ? (char)rune.Value : '?'));
        return plain.Length <= Longest ? plain : plain[..(Longest - 1)] + "…";
    }
}
