namespace TestRunner;

/// <summary>The tests that the command line selects.</summary>
/// <param name="Suite">The kind of run.</param>
/// <param name="Projects">The projects to run. A name from the command line might not exist.</param>
/// <param name="Options">The options for xUnit, such as <c>-method</c> and its pattern.</param>
internal sealed record Selection(Suite Suite, IReadOnlyList<TestProject> Projects, string[] Options)
{
    internal const string Usage = """
        Builds and runs the tests, and ends with the line "N passed, N failed, N skipped".

          dotnet run --project eng/TestRunner -- [ARGUMENTS]    in any shell
          ./eng/test [ARGUMENTS]                                in bash

        Arguments:
          (none)                            the first tier, which needs only the .NET SDK
          --all                             the CI suite, with real servers and the last release; needs Linux
          Catga.Tests Catga.Jobs.Tests      the CI suite of these projects
          -method '*votes_at_most_once*'    the tests that match options of xUnit, such as -method and -class
          --shard 2/3 ARGUMENTS             the second of three parts of the processes that ARGUMENTS would start

        The run fails if a test failed, or if no test ran. In the first tier and with CI=true, it also fails if a test
        was skipped, unless this operating system cannot run it. CI=true also runs the analyzers and eng/lint. The
        output of the tests is in artifacts/test-reports. The first tier installs nothing. Other runs start
        "eng/install servers" if you are root on Debian or Ubuntu.
        """;

    internal Shard Shard { get; init; } = new(1, 1);

    internal static Selection Parse(string[] arguments)
    {
        IReadOnlyList<TestProject> all = TestProject.FindAll();
        if (arguments is [])
            return new(Suite.FirstTier, [.. all.Where(project => project.IsInFirstTier)], ["-trait-", "Suite=Full"]);
        if (arguments is ["--all"])
            return new(Suite.All, all, []);

        string[] rest = arguments[0] == "--all" ? arguments[1..] : arguments;
        TestProject[] named = [.. rest.TakeWhile(each => !each.StartsWith('-')).Select(name => new TestProject(name))];
        return new(Suite.Selected, named is [] ? all : named, rest[named.Length..]);
    }
}

internal enum Suite
{
    FirstTier,
    All,
    Selected,
}
