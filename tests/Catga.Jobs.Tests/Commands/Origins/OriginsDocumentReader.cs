using System.Reflection;
using System.Text.RegularExpressions;
using Catga.Cluster;
using Catga.Jobs.Tests.Commands.Applications;
using Catga.TestKit.Processes;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>The columns of <see cref="OriginsDocumentReader"/>.</summary>
public enum Rule
{
    Validation,
    Authorize,
    User,
    TenantHeaders,
    IInboxCaller,
    ResultTypes,
    ErrorCodes,
    Exception,
    Retry,
    Timeout,
    Idempotency,
    ReusedId,
    Failover,
    FormerOwner,
    Cancellation,
    TimeLimit,
    Trace,
    Metric,
}

/// <summary>Reads docs/reference/origins.md, whose cells are the expectations of the tests in this folder.</summary>
internal static partial class OriginsDocumentReader
{
    internal const string NotApplicable = "n/a";

    internal static string Text { get; } = Read("reference/origins.md");

    /// <summary>The cells of the tables of origins. Unknown names in the first row or column throw.</summary>
    internal static IReadOnlyList<(MessageOrigin Origin, Rule Rule, string Text)> Cells { get; } =
    [
        .. from table in ReadTables(Text)
           where table[0][0] == "Origin"
           from row in table.Skip(1)
           from column in Enumerable.Range(1, row.Length - 1)
           select (Parse<MessageOrigin>(row[0]), Parse<Rule>(table[0][column]), row[column]),
    ];

    /// <summary>The documented handling of each error code. <c>Resend</c> is for callers, and <c>Run</c> for stored commands.</summary>
    internal static IReadOnlyList<(string Code, string Resend, string Run)> Codes { get; } =
    [
        .. from row in ReadTables(Text).Single(table => table[0][0] == "Error codes").Skip(1)
           from code in row[0].Split(", ")
           select (code, row[1], row[2]),
    ];

    /// <summary>The HTTP statuses in docs/error-codes.md.</summary>
    internal static IReadOnlyDictionary<string, string> Statuses { get; } = (
        from table in ReadTables(Read("error-codes.md"))
        let column = Array.IndexOf(table[0], "HTTP")
        where column > 0
        from row in table.Skip(1)
        select (row[0], row[column])).ToDictionary(StringComparer.Ordinal);

    /// <summary>The error codes that the libraries declare.</summary>
    internal static IEnumerable<string> DeclaredCodes =>
        from type in (Type[])[typeof(CatgaErrorCodes), typeof(ClusterErrorCodes), typeof(RunErrorCodes)]
        from constant in type.GetFields(BindingFlags.Public | BindingFlags.Static)
        select (string)constant.GetRawConstantValue()!;

    [GeneratedRegex(@" \((?<number>\d+)\)", RegexOptions.None, matchTimeoutMilliseconds: 1_000)]
    internal static partial Regex Note { get; }

    /// <summary>Returns the text of a cell without its footnote references.</summary>
    internal static string Find(MessageOrigin origin, Rule rule) =>
        Note.Replace(Cells.Single(cell => cell.Origin == origin && cell.Rule == rule).Text, "");

    /// <summary>Lists the cells of a column that apply, in each set-up that has their origin.</summary>
    internal static IEnumerable<(SetUp SetUp, MessageOrigin Origin)> Cases(Rule rule) =>
        from setUp in Enum.GetValues<SetUp>()
        from origin in Enum.GetValues<MessageOrigin>()
        where (setUp != SetUp.DatabaseAlone || !origin.NeedsCluster()) && Find(origin, rule) != NotApplicable
        select (setUp, origin);

    private static string Read(string page) => File.ReadAllText(Path.Combine(ReadmeCodeBlocks.Repository, "docs", page));

    private static IEnumerable<string[][]> ReadTables(string page) =>
        from block in page.ReplaceLineEndings("\n").Replace("`", "", StringComparison.Ordinal).Split("\n\n")
        where block.StartsWith('|')
        select block.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where((_, line) => line != 1)
            .Select(line => line.Trim('|').Split('|', StringSplitOptions.TrimEntries))
            .ToArray();

    private static T Parse<T>(string title)
        where T : struct, Enum => Enum.Parse<T>(string.Concat(title.Where(char.IsLetter)), ignoreCase: true);
}
