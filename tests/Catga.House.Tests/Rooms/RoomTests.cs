using System.Collections.Concurrent;
using Catga.House.Tests.Reading;

namespace Catga.House.Tests.Rooms;

public sealed class RoomTests
{
    private static readonly ConcurrentDictionary<string, IReadOnlyList<RoomArrow>> Maps = [];

    private static IReadOnlyList<RoomArrow> Library => Draw("Catga");

    public static TheoryData<string> Projects => [.. Repository.Source.Select(file => file.Project).Distinct()];

    [Theory]
    [MemberData(nameof(Projects))]
    [Trait("Suite", "Full")]
    public void No_project_has_circular_dependencies_between_rooms(string project) =>
        Rule.Holds(RoomRule.CheckCircles(Draw(project)));

    [Fact]
    public void The_library_has_no_circular_dependencies_between_rooms() => Rule.Holds(RoomRule.CheckCircles(Library));

    [Fact]
    public void Dispatch_does_not_use_the_rooms_above_it() =>
        Rule.Holds(RoomRule.CheckClosed(Library, "Dispatch", "Messaging", "Outbox", "Inbox", "Telemetry"));

    [Fact]
    public void Dependencies_between_the_rooms_of_the_library_are_found() =>
        Assert.Contains(Library, arrow => arrow is { From: "DependencyInjection", To: "Dispatch" });

    [Fact]
    public void A_dependency_between_two_rooms_is_found()
    {
        IReadOnlyList<RoomArrow> arrows = RoomMap.Draw(
        [
            new SourceFile("src/Catga/Dispatch/Chain.cs", "namespace Catga.Dispatch; class Chain { Outbox.Relay? _relay; }"),
            new SourceFile("src/Catga/Outbox/Relay.cs", "namespace Catga.Outbox; /** <see cref=\"Dispatch.Chain\"/> */ class Relay;"),
        ]);

        RoomArrow arrow = Assert.Single(arrows);

        Assert.Equal(new RoomArrow("Dispatch", "Outbox", "src/Catga/Dispatch/Chain.cs:1", "Relay"), arrow);
        Rule.IsBrokenAt(RoomRule.CheckClosed(arrows, "Dispatch", "Outbox"), arrow.Place);
        Rule.Holds(RoomRule.CheckCircles(arrows));
    }

    [Fact]
    public void A_type_that_is_used_without_its_name_is_found()
    {
        IReadOnlyList<RoomArrow> arrows = RoomMap.Draw(
        [
            new SourceFile("src/Catga/Inbox/Ids.cs", "namespace Catga.Inbox; class Ids { internal int Count; }"),
            new SourceFile("src/Catga/Unit.cs", "namespace Catga; class Unit { internal Inbox.Ids Ids => null!; }"),
            new SourceFile("src/Catga/Outbox/Relay.cs", "namespace Catga.Outbox; class Relay { int Go(Unit u) => u.Ids.Count; }"),
        ]);

        Assert.Contains(arrows, arrow => arrow is { From: "Outbox", To: "Inbox" });
    }

    [Fact]
    public void A_circular_dependency_between_three_rooms_is_found()
    {
        RoomArrow[] arrows = [Arrow("A", "B"), Arrow("B", "C"), Arrow("C", "A"), Arrow("D", "A")];

        Rule.IsBrokenAt(RoomRule.CheckCircles(arrows), "A.cs:1", "B.cs:1", "C.cs:1");
    }

    private static RoomArrow Arrow(string from, string to) => new(from, to, from + ".cs:1", "It");

    private static IReadOnlyList<RoomArrow> Draw(string project) => Maps.GetOrAdd(
        project, static name => RoomMap.Draw([.. Repository.Source.Where(file => file.Project == name)]));
}
