using Catga.EntityFrameworkCore.Transactions;
using Catga.TestKit.Versions;

namespace Catga.EntityFrameworkCore.Tests.Transactions;

public sealed class UnitOfWorkStateDiagramTests
{
    [Fact]
    public void The_legal_transitions_are_those_in_the_architecture_diagram()
    {
        UnitOfWorkState[] states = Enum.GetValues<UnitOfWorkState>();
        string diagram = File.ReadAllText(Path.Combine(Release.Repository, "ARCHITECTURE.md"));

        Assert.All(
            states.SelectMany(from => states.Select(to => (From: from, To: to))),
            move => Assert.Equal(diagram.Contains($" {move.From} --> {move.To}:", StringComparison.Ordinal), move.From.CanMoveTo(move.To)));
    }
}
