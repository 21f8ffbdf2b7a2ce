namespace Catga.FromMediatR.Conversion;

/// <summary>Collects changes of a text. Nothing else is touched, so formatting and comments stay as they are.</summary>
/// <remarks>The code around an expression must be added before the code inside it.</remarks>
internal sealed class TextEdits
{
    private readonly List<(TextSpan Span, string Text, int Rank)> _edits = [];

    internal void InsertBefore(int position, string text) => _edits.Add((new(position, 0), text, _edits.Count + 1));

    internal void InsertAfter(int position, string text) => _edits.Add((new(position, 0), text, -_edits.Count - 1));

    internal void Wrap(SyntaxNode node, string start, string end)
    {
        InsertBefore(node.SpanStart, start);
        InsertAfter(node.Span.End, end);
    }

    /// <summary>Replaces a text, and drops all changes inside it.</summary>
    internal void Replace(TextSpan span, string text) => _edits.Add((span, text, int.MaxValue));

    internal void Replace(int start, int end, string text) => Replace(TextSpan.FromBounds(start, end), text);

    internal List<TextChange> ToChanges()
    {
        List<TextChange> changes = [];
        int end = 0;
        foreach ((TextSpan span, string text, _) in _edits.OrderBy(edit => edit.Span.Start)
            .ThenBy(edit => edit.Span.IsEmpty ? edit.Rank : int.MaxValue).ThenByDescending(edit => edit.Span.Length))
        {
            if (span.Start < end || (span.IsEmpty && text.Length == 0))
                continue;

            // Two changes at one position would have no order.
            if (changes is [.., var last] && last.Span.End == span.Start)
                changes[changes.Count - 1] = new(TextSpan.FromBounds(last.Span.Start, span.End), last.NewText + text);
            else
                changes.Add(new(span, text));
            end = span.End;
        }

        return changes;
    }
}
