using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using Catga.TestKit.Processes;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>A new origin, rule or error code fails here until docs/reference/origins.md has its cells.</summary>
public sealed partial class OriginsDocumentCompletenessTests
{
    /// <summary>The classes that call the executor, and the origins whose commands each class passes to it.</summary>
    private static readonly Dictionary<string, MessageOrigin[]> Callers = new(StringComparer.Ordinal)
    {
        ["LeaderCommandRunner"] = [MessageOrigin.DirectSend, MessageOrigin.MappedEndpoint],
        ["ForwardedCommandRunner"] = [MessageOrigin.ForwardedSend, MessageOrigin.SendToOwner, MessageOrigin.BusCommandOnTheLeader],
        ["LocalCommandReceiver"] = [MessageOrigin.BusCommand, MessageOrigin.CustomSource],
        ["EventDeliveryDispatcher"] = [MessageOrigin.OutboxEvent, MessageOrigin.BusEvent],
        ["RunCommandSender"] = [.. Enum.GetValues<MessageOrigin>().Where(origin => origin.IsRun())],

        // ExecuteIfLeaderAsync runs a delegate, which is not a command.
        ["ClusterCoordinator"] = [],

        // It runs no handler, and uses the executor only for the scope in which it reads a reply.
        ["StoredReplyFinder"] = [],
    };

    /// <summary>The scheduler's methods that take a command.</summary>
    private static readonly Dictionary<string, MessageOrigin> SchedulerMethods = new(StringComparer.Ordinal)
    {
        [nameof(IJobScheduler.EnqueueAsync)] = MessageOrigin.EnqueuedCommand,
        [nameof(IJobScheduler.EnqueueBatchAsync)] = MessageOrigin.EnqueuedCommand,
        [nameof(IJobScheduler.EnqueueManyAsync)] = MessageOrigin.EnqueuedCommand,
        [nameof(IJobScheduler.SendAtAsync)] = MessageOrigin.DelayedCommand,
        [nameof(IJobScheduler.SetTimerAsync)] = MessageOrigin.Timer,
        [nameof(IJobScheduler.SaveJobAsync)] = MessageOrigin.RecurringJob,
    };

    [GeneratedRegex(@"^[^/]*\bCommandExecutor\b", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex ExecutorInCode { get; }

    [GeneratedRegex(@"^(?<number>\d+)\. ", RegexOptions.Multiline, matchTimeoutMilliseconds: 1_000)]
    private static partial Regex NoteText { get; }

    [Fact]
    public void Every_class_that_uses_the_executor_belongs_to_a_listed_origin()
    {
        IEnumerable<string> users =
            from file in Directory.EnumerateFiles(Path.Combine(ReadmeCodeBlocks.Repository, "src"), "*.cs", SearchOption.AllDirectories)
            let name = Path.GetFileNameWithoutExtension(file)
            where name != "CommandExecutor" && !name.EndsWith("RegistrationExtensions", StringComparison.Ordinal)
            where File.ReadLines(file).Any(line => line.Contains("CommandExecutor", StringComparison.Ordinal) && ExecutorInCode.IsMatch(line))
            select name;

        Assert.Equal(Callers.Keys.Order(StringComparer.Ordinal), users.Order(StringComparer.Ordinal));
        Assert.Equal(Enum.GetValues<MessageOrigin>(), Callers.Values.SelectMany(origins => origins).Order());
    }

    [Fact]
    public void Every_way_to_store_a_command_belongs_to_a_listed_origin()
    {
        IEnumerable<string> methods = typeof(IJobScheduler).GetMethods()
            .Where(method => method.GetParameters().Any(each => $"{each.ParameterType}".Contains("IRequest", StringComparison.Ordinal)))
            .Select(method => method.Name);

        Assert.Equal(SchedulerMethods.Keys.Order(StringComparer.Ordinal), methods.Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_page_has_one_cell_for_every_origin_and_rule() => Assert.Equal(
        from origin in Enum.GetValues<MessageOrigin>() from rule in Enum.GetValues<Rule>() select (origin, rule),
        OriginsDocumentReader.Cells.Select(cell => (cell.Origin, cell.Rule)).Order());

    [Fact]
    public void Every_rule_has_a_test() => Assert.Equal(
        Enum.GetValues<Rule>(),
        typeof(OriginsDocumentCompletenessTests).Assembly.GetTypes().Where(type => type.Namespace == typeof(Rule).Namespace)
            .SelectMany(type => type.GetMethods())
            .SelectMany(method => method.GetCustomAttributes<OriginTestCasesAttribute>())
            .Select(cells => cells.Rule).Distinct().Order());

    [Fact]
    public void A_cell_that_does_not_apply_has_a_note_that_says_why()
    {
        Assert.DoesNotContain(OriginsDocumentReader.Cells, cell => cell.Text == OriginsDocumentReader.NotApplicable);
        Assert.Equal(
            NoteText.Matches(OriginsDocumentReader.Text).Select(NumberOf),
            OriginsDocumentReader.Cells.SelectMany(cell => OriginsDocumentReader.Note.Matches(cell.Text)).Select(NumberOf).Distinct().Order());

        static int NumberOf(Match note) => int.Parse(note.Groups["number"].Value, CultureInfo.InvariantCulture);
    }

    [Fact]
    public void The_page_documents_the_handling_of_every_error_code() => Assert.Equal(
        OriginsDocumentReader.DeclaredCodes.Order(StringComparer.Ordinal),
        OriginsDocumentReader.Codes.Select(each => each.Code).Order(StringComparer.Ordinal));

    [Fact]
    public void Every_error_code_has_a_documented_http_status() => Assert.Equal(
        OriginsDocumentReader.DeclaredCodes.Order(StringComparer.Ordinal), OriginsDocumentReader.Statuses.Keys.Order(StringComparer.Ordinal));
}
