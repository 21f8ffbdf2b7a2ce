using System.Text;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Knows which texts every database can store.</summary>
/// <remarks>PostgreSQL rejects the null character, and no database stores an unpaired surrogate.</remarks>
internal static class StorableText
{
    private const char Zero = '\0';

    /// <summary>Whether a database can store the text without changing it.</summary>
    internal static bool IsStorable(string text) => Clean(text) == text;

    /// <summary>Replaces the characters that a database rejects with the Unicode replacement character.</summary>
    internal static string Clean(string text)
    {
        StringBuilder clean = new(text.Length);
        foreach (Rune rune in text.EnumerateRunes())
            clean.Append(rune.Value == Zero ? Rune.ReplacementChar : rune);
        return clean.ToString();
    }
}
