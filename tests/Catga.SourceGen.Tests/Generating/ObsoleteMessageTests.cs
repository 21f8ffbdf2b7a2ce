namespace Catga.SourceGen.Tests.Generating;

/// <summary>Tests messages whose use causes a warning or an error. The author of the handler has accepted it.</summary>
public class ObsoleteMessageTests
{
    [Theory]
    [InlineData("Obsolete")]
    [InlineData("Obsolete(\"Send Put instead.\")")]
    [InlineData("Obsolete(\"Send Put instead.\", DiagnosticId = \"SHOP001\")")]
    [InlineData("System.Diagnostics.CodeAnalysis.Experimental(\"SHOP002\")")]
    public void Messages_that_are_obsolete_or_experimental_can_have_handlers(string attribute)
    {
        string shop = $$"""
            #pragma warning disable
            namespace Shop;

            [{{attribute}}] public sealed record Get : IRequest<Answer>;
            [{{attribute}}] public sealed record Happened : INotification;
            [{{attribute}}] public sealed record Answer;

            internal sealed class Notify : INotificationHandler<Happened>
            {
                public ValueTask HandleAsync(Happened notification, CancellationToken cancellationToken) => default;
            }

            public static class Caller
            {
                public static ValueTask<CatgaResult<Answer>> CallAsync(IMediator mediator) => mediator.SendAsync(new Get());
            }
            """ + SampleShopSources.Handler("Get", "Answer");

        GeneratorTestResult plain = GeneratorVerifier.Run(shop);
        GeneratorTestResult withBehavior = GeneratorVerifier.Run(shop, SampleShopSources.BehaviorForAll);

        Assert.Single(plain.Plain());
        Assert.Contains("Shop.Get.g.cs", withBehavior.Files());
    }
}
