using System.Globalization;
using System.Text.RegularExpressions;
using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Logs;

/// <summary>
/// Checks that every event id is unique in the repository and in the range that the summary of its file names.
/// </summary>
internal static partial class EventIdRule
{
    internal static IEnumerable<RuleViolation> Check(IReadOnlyCollection<SourceFile> files)
    {
        var events = files.SelectMany(EventsOf).ToList();
        IEnumerable<RuleViolation> twice =
            from one in events
            group one by one.Id into same
            where same.Count() > 1
            from one in same
            select one.File.Wrong(
                one.Argument, $"event id {one.Id}, which {same.Count()} messages use", "Give each message a unique id");
        IEnumerable<RuleViolation> outside =
            from one in events
            let block = Block().Match(one.File.Text)
            where !block.Success || one.Id < Number(block.Groups["first"].Value) || one.Id > Number(block.Groups["last"].Value)
            select one.File.Wrong(
                one.Argument, $"event id {one.Id} outside the range of its file",
                "Use an id in the range \"Event IDs A to B.\" of the file's summary");
        return twice.Concat(outside);
    }

    private static IEnumerable<(SourceFile File, int Id, AttributeArgumentSyntax Argument)> EventsOf(SourceFile file) =>
        from attribute in file.Root.DescendantNodes().OfType<AttributeSyntax>()
        where attribute.Name.ToString() is "LoggerMessage"
        from argument in attribute.ArgumentList?.Arguments ?? []
        where argument.NameEquals?.Name.ToString() == "EventId"
        select (file, Number(argument.Expression.ToString()), argument);

    private static int Number(string digits) => int.Parse(digits, CultureInfo.InvariantCulture);

    [GeneratedRegex(
        @"Event IDs (?<first>\d+) to (?<last>\d+)\.", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Block();
}
