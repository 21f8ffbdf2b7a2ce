using System.Collections.Concurrent;
using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Folders;

public sealed class FolderDependencyTests
{
    private static readonly ConcurrentDictionary<string, IReadOnlyList<FolderDependency>> Maps = [];

    private static IReadOnlyList<FolderDependency> Library => Draw("Catga");

    public static TheoryData<string> Projects => [.. RepositoryFiles.Source.Select(file => file.Project).Distinct()];

    [Theory]
    [MemberData(nameof(Projects))]
    [Trait("Suite", "Extended")]
    public void No_project_has_circular_dependencies_between_folders(string project) =>
        RuleAssert.Holds(FolderDependencyRule.CheckCircles(Draw(project)));

    [Fact]
    [Trait("Suite", "CI")]
    public void The_library_has_no_circular_dependencies_between_folders() => RuleAssert.Holds(FolderDependencyRule.CheckCircles(Library));

    [Fact]
    [Trait("Suite", "CI")]
    public void Dispatch_does_not_use_the_folders_above_it() =>
        RuleAssert.Holds(FolderDependencyRule.CheckClosed(Library, "Dispatch", "Messaging", "Outbox", "Inbox", "Telemetry"));

    [Fact]
    [Trait("Suite", "CI")]
    public void Dependencies_between_the_folders_of_the_library_are_detected() =>
        Assert.Contains(Library, arrow => arrow is { From: "DependencyInjection", To: "Dispatch" });

    [Fact]
    public void A_dependency_between_two_folders_is_detected()
    {
        IReadOnlyList<FolderDependency> arrows = FolderDependencyGraph.Draw(
        [
            new SourceFile("src/Catga/Dispatch/Chain.cs", "namespace Catga.Dispatch; class Chain { Outbox.Relay? _relay; }"),
            new SourceFile("src/Catga/Outbox/Relay.cs", "namespace Catga.Outbox; /** <see cref=\"Dispatch.Chain\"/> */ class Relay;"),
        ]);

        FolderDependency arrow = Assert.Single(arrows);

        Assert.Equal(new FolderDependency("Dispatch", "Outbox", "src/Catga/Dispatch/Chain.cs:1", "Relay"), arrow);
        RuleAssert.IsBrokenAt(FolderDependencyRule.CheckClosed(arrows, "Dispatch", "Outbox"), arrow.Place);
        RuleAssert.Holds(FolderDependencyRule.CheckCircles(arrows));
    }

    [Fact]
    public void A_type_that_is_used_without_its_name_is_detected()
    {
        IReadOnlyList<FolderDependency> arrows = FolderDependencyGraph.Draw(
        [
            new SourceFile("src/Catga/Inbox/Ids.cs", "namespace Catga.Inbox; class Ids { internal int Count; }"),
            new SourceFile("src/Catga/Unit.cs", "namespace Catga; class Unit { internal Inbox.Ids Ids => null!; }"),
            new SourceFile("src/Catga/Outbox/Relay.cs", "namespace Catga.Outbox; class Relay { int Go(Unit u) => u.Ids.Count; }"),
        ]);

        Assert.Contains(arrows, arrow => arrow is { From: "Outbox", To: "Inbox" });
    }

    [Fact]
    public void A_circular_dependency_between_three_folders_is_reported()
    {
        FolderDependency[] arrows = [Arrow("A", "B"), Arrow("B", "C"), Arrow("C", "A"), Arrow("D", "A")];

        RuleAssert.IsBrokenAt(FolderDependencyRule.CheckCircles(arrows), "A.cs:1", "B.cs:1", "C.cs:1");
    }

    private static FolderDependency Arrow(string from, string to) => new(from, to, from + ".cs:1", "It");

    private static IReadOnlyList<FolderDependency> Draw(string project) => Maps.GetOrAdd(
        project, static name => FolderDependencyGraph.Draw([.. RepositoryFiles.Source.Where(file => file.Project == name)]));
}
