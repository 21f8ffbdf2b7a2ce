namespace Catga.Jobs.Planning;

/// <summary>Shortens what handlers say, so that no store refuses the end of a run.</summary>
internal static class Texts
{
    internal static string Cut(string text, int longest) => text.Length <= longest
        ? text
        : string.Concat(text.AsSpan(0, char.IsHighSurrogate(text[longest - 2]) ? longest - 2 : longest - 1), "…");
}
