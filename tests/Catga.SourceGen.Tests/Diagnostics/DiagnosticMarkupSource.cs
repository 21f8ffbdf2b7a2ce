using System.Text;
using Microsoft.CodeAnalysis.Text;

namespace Catga.SourceGen.Tests.Diagnostics;

/// <summary>A source in which <c>[|…|]</c> marks the expected locations of diagnostics.</summary>
internal sealed record DiagnosticMarkupSource(string Code, IReadOnlyList<TextSpan> Marked)
{
    internal static DiagnosticMarkupSource From(string marked)
    {
        StringBuilder code = new();
        Stack<int> open = [];
        List<TextSpan> spans = [];
        for (int index = 0; index < marked.Length; index++)
        {
            string two = index + 1 < marked.Length ? marked.Substring(index, 2) : "";
            if (two == "[|")
                open.Push(code.Length);
            else if (two == "|]")
                spans.Add(TextSpan.FromBounds(open.Pop(), code.Length));
            else
            {
                code.Append(marked[index]);
                continue;
            }

            index++;
        }

        return new DiagnosticMarkupSource(code.ToString(), spans);
    }

    /// <summary>Adds the markers to the code. In a failed test, they are easier to read than line numbers.</summary>
    internal static string Mark(string code, IEnumerable<TextSpan> spans)
    {
        // Start at the end, so that a new marker does not move the others. At the same position, the closing one is
        // first.
        IEnumerable<(int Position, string Mark)> marks = spans
            .SelectMany(span => new[] { (Position: span.End, Mark: "|]"), (Position: span.Start, Mark: "[|") })
            .OrderByDescending(each => each.Position)
            .ThenBy(each => each.Mark, StringComparer.Ordinal);
        foreach ((int position, string mark) in marks)
            code = code.Insert(position, mark);
        return code;
    }
}
