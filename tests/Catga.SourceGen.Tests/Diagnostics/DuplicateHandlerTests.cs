using Catga.SourceGen.Diagnostics;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Tests.Diagnostics;

public sealed class DuplicateHandlerTests
{
    [Fact]
    public Task The_second_handler_by_name_is_reported() =>
        AnalyzerVerifier<DuplicateHandlerAnalyzer>.ExpectAsync("""
            namespace Shop;

            public sealed record GetOrder : IQuery<string>;

            public sealed class [|SlowHandler|] : IRequestHandler<GetOrder, string>
            {
                public ValueTask<CatgaResult<string>> HandleAsync(GetOrder request, CancellationToken token) => default;
            }

            public sealed class FastHandler : IRequestHandler<GetOrder, string>
            {
                public ValueTask<CatgaResult<string>> HandleAsync(GetOrder request, CancellationToken token) => default;
            }
            """,
            "'Shop.GetOrder' is handled by 'Shop.FastHandler' and by 'Shop.SlowHandler'. "
            + "Remove one of them, or mark it [NotRegistered] and register it manually.");

    [Fact]
    public Task Two_handlers_of_a_stream_are_reported_and_each_after_the_first() =>
        AnalyzerVerifier<DuplicateHandlerAnalyzer>.ExpectAsync("""
            public readonly record struct WatchOrders : IStreamRequest<int>;

            public class First : IStreamRequestHandler<WatchOrders, int>
            {
                public IAsyncEnumerable<int> HandleAsync(WatchOrders request, CancellationToken token) => null!;
            }

            public sealed class [|Second|] : First;
            public sealed class [|Third|] : First;
            """);

    [Fact]
    public Task One_class_for_many_requests_and_many_handlers_of_a_notification_are_not_reported() =>
        AnalyzerVerifier<DuplicateHandlerAnalyzer>.ExpectAsync("""
            public sealed record GetOrder : IQuery<string>;
            public sealed record GetPrice : IQuery<int>;
            public sealed record OrderPlaced : INotification;

            public sealed partial class Everything : IRequestHandler<GetOrder, string>, IRequestHandler<GetPrice, int>
            {
                public ValueTask<CatgaResult<string>> HandleAsync(GetOrder request, CancellationToken token) => default;
                public ValueTask<CatgaResult<int>> HandleAsync(GetPrice request, CancellationToken token) => default;
            }

            public sealed partial class Everything : INotificationHandler<OrderPlaced>
            {
                public ValueTask HandleAsync(OrderPlaced notification, CancellationToken token) => default;
            }

            public sealed class Statistics : INotificationHandler<OrderPlaced>
            {
                public ValueTask HandleAsync(OrderPlaced notification, CancellationToken token) => default;
            }
            """);

    [Fact]
    public Task A_handler_that_the_generator_skips_does_not_count_as_a_second_one() =>
        AnalyzerVerifier<DuplicateHandlerAnalyzer>.ExpectAsync("""
            public sealed record GetOrder : IQuery<string>;

            public abstract class Common : IRequestHandler<GetOrder, string>
            {
                public ValueTask<CatgaResult<string>> HandleAsync(GetOrder request, CancellationToken token) => default;
            }

            public sealed class Real : Common;

            [NotRegistered]
            public sealed class Spare : Common;

            public sealed class Generic<T> : Common;
            """);

    [Fact]
    public Task A_handler_of_a_request_that_a_referenced_project_handles_is_reported() =>
        new AnalyzerVerifier<DuplicateHandlerAnalyzer> { References = [Billing("Billing")] }.RunAsync(
            HandlerOfRefund("[|RefundHandler|]"),
            "'Billing.Refund' is handled by the project 'Billing' and by 'Shop.RefundHandler'. "
            + "Remove one of them, or mark it [NotRegistered] and register it manually.");

    [Fact]
    public Task A_test_project_can_have_its_own_handler_for_a_request_of_the_tested_project() =>
        new AnalyzerVerifier<DuplicateHandlerAnalyzer>
        {
            References = [Billing("Billing")],
            Options = new Dictionary<string, string> { ["build_property.IsTestProject"] = "true" },
        }.RunAsync(HandlerOfRefund("RefundHandler"));

    [Fact]
    public Task Two_handlers_within_one_test_project_are_reported() =>
        new AnalyzerVerifier<DuplicateHandlerAnalyzer>
        {
            References = [Billing("Billing")],
            Options = new Dictionary<string, string> { ["build_property.IsTestProject"] = "true" },
        }.RunAsync(
            HandlerOfRefund("FirstFake") + """


            public sealed class [|SecondFake|] : IRequestHandler<Billing.Refund, Unit>
            {
                public ValueTask<CatgaResult<Unit>> HandleAsync(
                    Billing.Refund request, CancellationToken token) => default;
            }
            """);

    [Fact]
    public Task Two_referenced_projects_that_handle_the_same_request_are_reported_at_AddCatga() =>
        new AnalyzerVerifier<DuplicateHandlerAnalyzer> { References = TwoProjectsThatRefund }.RunAsync("""
            public static class Start
            {
                public static void Configure(IServiceCollection services) => [|services.AddCatga()|];
            }
            """,
            "'Billing.Refund' is handled by the project 'Billing' and by the project 'Returns'. "
            + "Remove one of them, or mark it [NotRegistered] and register it manually.");

    [Fact]
    public Task Without_AddCatga_two_referenced_projects_are_not_reported() =>
        new AnalyzerVerifier<DuplicateHandlerAnalyzer> { References = TwoProjectsThatRefund }.RunAsync(
            "public sealed class Nothing;");

    private static string HandlerOfRefund(string name) => $$"""
        namespace Shop;

        public sealed class {{name}} : IRequestHandler<Billing.Refund, Unit>
        {
            public ValueTask<CatgaResult<Unit>> HandleAsync(Billing.Refund request, CancellationToken token) => default;
        }
        """;

    private static MetadataReference[] TwoProjectsThatRefund
    {
        get
        {
            MetadataReference billing = Billing("Billing");
            MetadataReference returns = TestCompilation.Library("Returns", """
                using Catga.Dispatch;

                [assembly: CatgaModule(typeof(Returns.Module), Handles = [typeof(Billing.Refund)])]

                namespace Returns;

                public sealed class Module : CatgaModule
                {
                    public override Route[] CreateRoutes() => [];
                }
                """, billing);
            return [billing, returns];
        }
    }

    private static MetadataReference Billing(string name) => TestCompilation.Library(name, """
        using Catga.Dispatch;

        [assembly: CatgaModule(typeof(Billing.Module), Handles = [typeof(Billing.Refund)])]

        namespace Billing;

        public sealed record Refund : ICommand;

        public sealed class Module : CatgaModule
        {
            public override Route[] CreateRoutes() => [];
        }
        """);
}
