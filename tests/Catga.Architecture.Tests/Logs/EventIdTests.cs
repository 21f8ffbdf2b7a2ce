using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Logs;

public sealed class EventIdTests
{
    [Fact]
    public void Every_event_id_is_unique_and_in_the_range_of_its_file() =>
        RuleAssert.Holds(EventIdRule.Check([.. RepositoryFiles.Source]));

    [Fact]
    public void The_logs_of_the_repository_are_read() =>
        Assert.Contains(RepositoryFiles.Source, file => file.Text.Contains("[LoggerMessage(EventId = ", StringComparison.Ordinal));

    [Fact]
    public void An_id_that_two_files_use_is_reported_in_both_files()
    {
        SourceFile one = Log("src/A/ALog.cs", "1 to 9", 7);
        SourceFile other = Log("src/B/BLog.cs", "1 to 9", 7);

        RuleAssert.IsBrokenAt(EventIdRule.Check([one, other]), "src/A/ALog.cs:4", "src/B/BLog.cs:4");
    }

    [Fact]
    public void An_id_outside_the_range_of_its_file_is_reported() =>
        RuleAssert.IsBrokenAt(EventIdRule.Check([Log("src/A/ALog.cs", "1 to 9", 10)]), "src/A/ALog.cs:4");

    private static SourceFile Log(string path, string block, int id) => new(
        path, $"/// <summary>Event IDs {block}.</summary>\npartial class ALog\n{{\n[LoggerMessage(EventId = {id})] partial void A();\n}}\n");
}
