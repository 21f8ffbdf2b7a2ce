namespace Catga.SourceGen.Tests.Generating;

/// <summary>
/// Tests which steps run again after an edit. Every test also checks that an unrelated edit repeats no step.
/// </summary>
public class IncrementalGenerationTests
{
    private const string Orders = """
        namespace Shop;
        public sealed record PlaceOrder : ICommand<int>;
        public sealed record Placed : INotification;
        internal sealed class PlaceOrderHandler : IRequestHandler<PlaceOrder, int>, INotificationHandler<Placed>
        {
            public ValueTask<CatgaResult<int>> HandleAsync(PlaceOrder request, CancellationToken cancellationToken) => new(7);
            public ValueTask HandleAsync(Placed notification, CancellationToken cancellationToken) => default;
        }
        """;

    private static readonly string Payments = "namespace Shop; public sealed record Pay : ICommand<int>;" + SampleShopSources.Handler("Pay", "int");

    private const string Calls = """
        namespace Shop;
        internal static class Caller
        {
            internal static ValueTask<CatgaResult<int>> Call(IMediator mediator) => mediator.SendAsync(new PlaceOrder());
        }
        """;

    [Fact]
    public void An_edit_inside_a_handler_method_repeats_no_step()
    {
        GeneratorTestResult run = GeneratorVerifier.Run(Orders, Payments, Calls);

        GeneratorTestResult edited = run.AfterEdit("File0.cs", "new(7)", "new(8)");

        Assert.Empty(edited.WhatRanAgain());
    }

    [Fact]
    public void An_edit_that_changes_one_handler_writes_only_its_file()
    {
        GeneratorTestResult run = GeneratorVerifier.Run(Orders, Payments, Calls, SampleShopSources.BehaviorForAll);

        GeneratorTestResult edited = run.AfterEdit("File1.cs", "internal sealed class PayHandler", "[Lifetime(Microsoft.Extensions.DependencyInjection.ServiceLifetime.Scoped)] internal sealed class PayHandler");

        Assert.Equal(
            ["Chains: Modified", "HandlerClasses: Modified", "Handlers: Modified", "ImplementationSourceOutput: Modified"],
            edited.WhatRanAgain());
    }

    [Fact]
    public void A_new_handler_writes_its_file_and_the_module()
    {
        GeneratorTestResult run = GeneratorVerifier.Run(Orders, Calls, SampleShopSources.BehaviorForAll);

        GeneratorTestResult edited = run.AfterEdit(project => project.AddSyntaxTrees(GeneratorVerifier.Parse(Payments, "New.cs")));

        Assert.Equal(
            ["Chains: New", "HandlerClasses: New", "Handlers: New", "ImplementationSourceOutput: Modified", "ImplementationSourceOutput: New", "Module: Modified"],
            edited.WhatRanAgain());
        Assert.Empty(edited.Problems());
    }

    [Fact]
    public void A_new_handler_without_behaviors_changes_only_the_module()
    {
        GeneratorTestResult run = GeneratorVerifier.Run(Orders, Calls);

        GeneratorTestResult edited = run.AfterEdit(project => project.AddSyntaxTrees(GeneratorVerifier.Parse(Payments, "New.cs")));

        Assert.Equal(
            ["Chains: New", "HandlerClasses: New", "Handlers: New", "ImplementationSourceOutput: Modified", "Module: Modified"],
            edited.WhatRanAgain());
        Assert.Empty(edited.Problems());
    }

    [Fact]
    public void An_edit_that_moves_a_call_writes_only_the_interceptors()
    {
        GeneratorTestResult run = GeneratorVerifier.Run(Orders, Payments, Calls);

        GeneratorTestResult edited = run.AfterEdit("File2.cs", "Caller", "SomeCaller");

        Assert.Equal(["Calls: Modified", "ImplementationSourceOutput: Modified"], edited.WhatRanAgain());
        Assert.Empty(edited.Problems());
    }
}
