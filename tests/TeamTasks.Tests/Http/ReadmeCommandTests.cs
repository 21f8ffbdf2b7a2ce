using System.Text.RegularExpressions;
using Catga.TestKit.Processes;

namespace TeamTasks.Tests.Http;

[Collection(nameof(SharedNodes))]
public sealed partial class ReadmeCommandTests(SharedClusterFixture shared)
{
    [Fact]
    public void The_script_starts_two_replicas_and_the_commands_of_the_README_print_what_it_says()
    {
        ExternalCommandResult run = shared.Lines!;

        Assert.Equal("", run.Errors);
        Assert.Equal(0, run.ExitCode);
        Assert.Equal(
            WithoutIds(ReadmeCodeBlocks.BlockAfter("tasks:curl:output", SharedClusterFixture.File)), WithoutIds(run.Output.TrimEnd()));
    }

    [Fact]
    public void The_address_of_each_node_shows_the_live_page()
    {
        Assert.Equal(2, shared.Pages.Length);
        Assert.All(shared.Pages, page => Assert.Contains("/page/tasks.js", page, StringComparison.Ordinal));
    }

    internal static string WithoutIds(string text) => Id.Replace(text, "<id>");

    [GeneratedRegex("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Id { get; }
}
