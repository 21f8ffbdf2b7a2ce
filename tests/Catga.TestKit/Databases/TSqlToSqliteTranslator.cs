using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Microsoft.SqlServer.TransactSql.ScriptDom;

namespace Catga.TestKit.Databases;

/// <summary>Parses T-SQL with the grammar of SQL Server 2019, and writes it for SQLite.</summary>
public sealed class TSqlToSqliteTranslator(string[] tokens) : TSqlFragmentVisitor
{
    private static readonly ConcurrentDictionary<string, (string, bool?)> Known = [];

    private static readonly (string Pattern, string Replacement)[] Spellings =
    [
        (@"\(max\)| WITH \([A-Z, ]+\)", ""),
        (@"\w+ NOT NULL IDENTITY", "INTEGER"),
        (@"\bN'", "'"),
        (@"(?<=') \+ | \+ (?=')", " || "),
        (@"COUNT_BIG\(", "COUNT("),
        (@"ISNULL\(", "IFNULL("),
        (@"OFFSET (\S+) ROWS FETCH NEXT (\S+) ROWS ONLY", "LIMIT $2 OFFSET $1"),
        (@"OUTPUT (?:INSERTED\.)?(\S+)([^;]*)", "$2 RETURNING $1"),
        (@"DELETE FROM \[\w+\]\s+FROM", "DELETE FROM"),
        (@"(?s)UPDATE \[\w+\]\s+(SET .*?)FROM (\S+ AS \S+)", "UPDATE $2 $1"),
        ("SAVE TRANSACTION", "SAVEPOINT"),
        ("ROLLBACK TRANSACTION", "ROLLBACK TO"),
        ("IF @@TRANCOUNT = 0 SET TRANSACTION ISOLATION LEVEL READ COMMITTED", "SELECT 0"),
        ("@@TRANCOUNT", "0"),
        (@"SET LOCK_TIMEOUT \d+;", ""),
        ("@@OPTIONS", "0"),
        (@"DB_NAME\(\)", "'shop'"),
        (@"sys\.databases", "sys_databases"),
        ("ALTER DATABASE CURRENT SET READ_COMMITTED_SNAPSHOT OFF.*", "UPDATE sys_databases SET is_read_committed_snapshot_on = 0"),
    ];

    private bool? _noCount;

    /// <summary>Returns the text for SQLite, and the value that it gives to NOCOUNT. Fails if it is not T-SQL.</summary>
    public static (string Text, bool? NoCount) Translate(string statements) => Known.GetOrAdd(statements, Parse);

    public override void Visit(PredicateSetStatement node)
    {
        if (node.Options.HasFlag(SetOptions.NoCount))
            _noCount = node.IsOn;
        Remove(node);
    }

    public override void Visit(QuerySpecification node)
    {
        if (node.TopRowFilter is { } top)
            tokens[node.LastTokenIndex] += $" LIMIT {Remove(top)["TOP".Length..]}";
    }

    public override void Visit(AssignmentSetClause node) =>
        Array.Fill(tokens, "", node.Column.FirstTokenIndex, node.Column.LastTokenIndex - node.Column.FirstTokenIndex);

    private static (string, bool?) Parse(string statements)
    {
        using StringReader reader = new(statements);
        TSqlFragment script = new TSql150Parser(initialQuotedIdentifiers: true).Parse(reader, out IList<ParseError> errors);
        if (errors.Count > 0)
            throw new FormatException($"{errors[0].Message} The statement is: {statements}");

        string[] tokens = [.. script.ScriptTokenStream.Select(token => token.Text)];
        TSqlToSqliteTranslator visitor = new(tokens);
        script.Accept(visitor);
        string text = string.Concat(tokens);
        foreach ((string pattern, string replacement) in Spellings)
            text = Regex.Replace(text, pattern, replacement, RegexOptions.None, TimeSpan.FromMinutes(1));
        return (text, visitor._noCount);
    }

    private string Remove(TSqlFragment node)
    {
        Span<string> part = tokens.AsSpan(node.FirstTokenIndex..(node.LastTokenIndex + 1));
        string text = string.Concat(part);
        part.Fill("");
        return text;
    }
}
