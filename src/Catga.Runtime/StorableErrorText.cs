namespace Catga;

/// <summary>Simplifies an error message that a store has rejected. The log has the full text.</summary>
internal static class StorableErrorText
{
    /// <summary>The placeholder for an error that cannot be stored in any form.</summary>
    internal const string Substitute = "See the log.";

    private const int MaxLength = 200;

    /// <summary>Truncates a text, and replaces the characters that a 3-byte UTF-8 column rejects.</summary>
    internal static string Reduce(string text)
    {
        string plain = string.Concat(text.EnumerateRunes().Select(rune => rune.IsBmp ? (char)rune.Value : '?'));
        return plain.Length <= MaxLength ? plain : plain[..(MaxLength - 1)] + "…";
    }
}
