using Catga.TestKit.Cultures;

namespace Catga.SourceGen.Tests.Generating;

/// <summary>The compiler runs the generator with the culture of the developer.</summary>
public sealed class CultureIndependenceTests
{
    [Fact]
    public void A_negative_order_compiles_in_a_culture_with_another_minus_sign()
    {
        using CultureScope swedish = new("sv-SE");

        GeneratorTestResult run = GeneratorVerifier.Run(
            SampleShopSources.Behaviors,
            """
            using Shop.Behaviors;
            namespace Shop;
            public sealed record Message : ICommand<int>;
            public sealed record Placed : INotification;

            [HandlerOrder(-1)]
            internal sealed class WriteJournal : INotificationHandler<Placed>
            {
                public ValueTask HandleAsync(Placed notification, CancellationToken cancellationToken) => default;
            }
            """ + SampleShopSources.Handler("Message", "int", "[PipelineBehavior(typeof(ForAll<,>), Order = -10)]"));

        Assert.Contains("ForAll (order -10,", run.Code("Shop.Message.g.cs"), StringComparison.Ordinal);
        Assert.Contains("order: -10,", run.Code("Shop.Message.g.cs"), StringComparison.Ordinal);
        Assert.Contains("order: -1)", run.Code("Shop.Placed.g.cs"), StringComparison.Ordinal);
    }
}
