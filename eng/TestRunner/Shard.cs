using System.Globalization;

namespace TestRunner;

/// <summary>One of several parts of a run, which separate machines can take.</summary>
/// <param name="Number">The number of this part, from 1.</param>
/// <param name="Count">The number of parts.</param>
internal sealed record Shard(int Number, int Count)
{
    /// <summary>Reads a text such as <c>2/3</c>, or returns null if it is invalid.</summary>
    internal static Shard? Parse(string text) =>
        text.Split('/') is [string first, string second]
        && int.TryParse(first, CultureInfo.InvariantCulture, out int number)
        && int.TryParse(second, CultureInfo.InvariantCulture, out int count)
        && number >= 1 && number <= count
            ? new(number, count)
            : null;

    internal bool Includes(int index) => index % Count == Number - 1;
}
