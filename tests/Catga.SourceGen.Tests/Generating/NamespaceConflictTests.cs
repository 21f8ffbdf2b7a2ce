namespace Catga.SourceGen.Tests.Generating;

/// <summary>Tests namespaces whose names are also used in generated code. Each run compiles the result.</summary>
public class NamespaceConflictTests
{
    [Theory]
    [InlineData("Request")]
    [InlineData("Response")]
    [InlineData("Handler")]
    [InlineData("Chains")]
    [InlineData("Calls")]
    public void A_namespace_below_that_of_a_request_can_have_the_name_of_an_alias(string inner)
    {
        GeneratorTestResult run = GeneratorVerifier.Run(
            "namespace Shop; public sealed class Get : IRequest<int>;" + SampleShopSources.Handler("Get", "int"),
            $"namespace Shop.{inner}; public sealed class Put : IRequest<int>;" + SampleShopSources.Handler("Put", "int"),
            SampleShopSources.BehaviorForAll);

        Assert.Equal(2, run.Files().Count());
    }

    [Fact]
    public void A_namespace_below_that_of_a_notification_can_have_the_name_of_an_alias()
    {
        GeneratorTestResult run = GeneratorVerifier.Run(
            """
            namespace Shop { public sealed record Happened : INotification; }
            namespace Shop.Handlers
            {
                internal sealed class Notify : INotificationHandler<Happened>
                {
                    public ValueTask HandleAsync(Happened notification, CancellationToken cancellationToken) => default;
                }
            }
            """,
            "namespace Shop.Notification; public sealed class Put : IRequest<int>;" + SampleShopSources.Handler("Put", "int"),
            "namespace Shop.Notify; public sealed class Put : IRequest<int>;" + SampleShopSources.Handler("Put", "int"),
            SampleShopSources.BehaviorForAll);

        Assert.Equal(3, run.Files().Count());
    }

    [Theory]
    [InlineData("Mediator")]
    [InlineData("Unsafe")]
    [InlineData("ValueTask")]
    [InlineData("Mediator.Unsafe.Calls")]
    [InlineData("RequestRoute.ServiceLifetime")]
    public void A_global_namespace_can_have_the_name_of_a_type_that_interceptors_use(string root)
    {
        GeneratorTestResult run = GeneratorVerifier.Run(
            $"namespace {root}.Orders; public class Get : IRequest<int>;" + SampleShopSources.Handler("Get", "int"),
            $$"""
            public static class Caller
            {
                public static async System.Threading.Tasks.Task<int> CallAsync(IMediator mediator) =>
                    (await mediator.SendAsync(new {{root}}.Orders.Get())).Value;
            }
            """);

        Assert.Single(run.Plain());
        Assert.Contains("SendGet1", run.Code("Catga.Interceptors.g.cs"), StringComparison.Ordinal);
    }

    [Fact]
    public void Names_can_differ_only_in_case()
    {
        GeneratorTestResult run = GeneratorVerifier.Run(
            "namespace Shop; public sealed class GetId : IRequest<int>;" + SampleShopSources.Handler("GetId", "int"),
            "namespace Shop; public sealed class GetID : IRequest<int>;" + SampleShopSources.Handler("GetID", "int"),
            "namespace shop; public sealed class Getid : IRequest<int>;" + SampleShopSources.Handler("Getid", "int"),
            """
            namespace Shop;

            public sealed record GETID : INotification;

            internal sealed class Notify : INotificationHandler<GETID>
            {
                public ValueTask HandleAsync(GETID notification, CancellationToken cancellationToken) => default;
            }

            internal sealed class notify : INotificationHandler<GETID>
            {
                public ValueTask HandleAsync(GETID notification, CancellationToken cancellationToken) => default;
            }
            """,
            SampleShopSources.BehaviorForAll);

        Assert.Equal(
            ["Shop.GETID.g.cs", "Shop.GetID.2.g.cs", "Shop.GetId.3.g.cs", "shop.Getid.4.g.cs"],
            run.Files());
    }

    [Fact]
    public void A_message_can_have_the_name_of_another_generated_file()
    {
        GeneratorTestResult run = GeneratorVerifier.Run(
            "namespace Catga; public sealed class Module : IRequest<int>;" + SampleShopSources.Handler("Module", "int"),
            SampleShopSources.BehaviorForAll);

        Assert.Equal(["Catga.Module.2.g.cs"], run.Files());
    }
}
