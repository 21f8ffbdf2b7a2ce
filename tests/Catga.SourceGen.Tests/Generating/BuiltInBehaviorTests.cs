namespace Catga.SourceGen.Tests.Generating;

public class BuiltInBehaviorTests
{
    [Fact]
    public void Tracing_runs_before_the_inbox_and_the_inbox_before_the_outbox()
    {
        GeneratorTestResult run = GeneratorVerifier.Run(
            """
            using Catga.Inbox;
            using Catga.Outbox;
            using Catga.Telemetry;
            namespace Shop;
            public sealed record Message(Guid MessageId) : ICommand<int>, IIdentified;
            """ + SampleShopSources.Handler("Message", "int", "[UsesOutbox, HandledOnce, Traced]"));

        Assert.Equal(["TracingBehavior (order -4000", "InboxBehavior (order -1000", "OutboxBehavior (order -500"], BehaviorsIn(run));
    }

    [Fact]
    public void An_inbox_on_the_assembly_applies_only_to_requests_with_an_id()
    {
        GeneratorTestResult run = GeneratorVerifier.Run(
            """
            [assembly: Catga.Inbox.HandledOnce]
            [assembly: Catga.Telemetry.Traced]
            namespace Shop;
            public sealed record Message : IQuery<int>;
            """ + SampleShopSources.Handler("Message", "int"));

        Assert.Equal(["TracingBehavior (order -4000"], BehaviorsIn(run));
    }

    /// <summary>The behaviors in the generated comment, in the order in which they run.</summary>
    private static IEnumerable<string> BehaviorsIn(GeneratorTestResult run) =>
        run.Code("Shop.Message.g.cs").Split('\n')
            .First(line => line.Contains("Message →", StringComparison.Ordinal))
            .Split('→')
            .Where(part => part.Contains("(order", StringComparison.Ordinal))
            .Select(part => part.Split(',')[0].Trim());
}
