using Catga.SourceGen.Diagnostics;

namespace Catga.SourceGen.Tests.Diagnostics;

public sealed class InapplicableBehaviorTests
{
    private const string Behaviors = """

        public sealed record GetOrder : IQuery<string>;
        public sealed record PayOrder : ICommand;
        public sealed record WatchOrders : IStreamRequest<int>;

        public sealed class ForCommands<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
            where TRequest : ICommand<TResponse>
        {
            public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
                TRequest request, TNext next, CancellationToken token)
                where TNext : struct, INext<TRequest, TResponse> => next.InvokeAsync(request, token);
        }

        public sealed class ForStreams<TRequest, TItem> : IStreamPipelineBehavior<TRequest, TItem>
            where TRequest : IStreamRequest<TItem>
        {
            public IAsyncEnumerable<TItem> HandleAsync<TNext>(TRequest request, TNext next, CancellationToken token)
                where TNext : struct, IStreamNext<TRequest, TItem> => next.Invoke(request, token);
        }

        [PipelineBehavior(typeof(ForCommands<,>)), PipelineBehavior(typeof(ForStreams<,>))]
        public sealed class AuditedAttribute : Attribute;
        """;

    private const string QueryHandler = """
        public sealed class GetOrderHandler : IRequestHandler<GetOrder, string>
        {
            public ValueTask<CatgaResult<string>> HandleAsync(GetOrder request, CancellationToken token) => default;
        }
        """;

    [Fact]
    public Task A_behavior_for_commands_on_a_handler_of_a_query_is_reported() =>
        AnalyzerVerifier<UnusedBehaviorAnalyzer>.ExpectAsync(
            "[[|PipelineBehavior(typeof(ForCommands<,>))|]]\n" + QueryHandler + Behaviors,
            "'ForCommands' never runs here, "
            + "because its interface and constraints do not match any request that 'GetOrderHandler' handles");

    [Fact]
    public Task A_behavior_for_streams_or_for_another_request_is_reported() =>
        AnalyzerVerifier<UnusedBehaviorAnalyzer>.ExpectAsync(
            """
            [[|PipelineBehavior(typeof(ForStreams<,>))|]]
            [[|PipelineBehavior(typeof(ForCommands<PayOrder, Unit>), Order = 2)|]]
            """ + QueryHandler + Behaviors);

    [Fact]
    public Task An_attribute_is_reported_if_none_of_its_behaviors_applies() =>
        AnalyzerVerifier<UnusedBehaviorAnalyzer>.ExpectAsync("[[|Audited|]]\n" + QueryHandler + Behaviors);

    [Fact]
    public Task It_is_enough_if_one_behavior_applies_to_one_request() =>
        AnalyzerVerifier<UnusedBehaviorAnalyzer>.ExpectAsync("""
            [PipelineBehavior(typeof(ForCommands<,>))]
            public sealed class Orders : IRequestHandler<GetOrder, string>, IRequestHandler<PayOrder>
            {
                public ValueTask<CatgaResult<string>> HandleAsync(GetOrder request, CancellationToken token) => default;
                public ValueTask<CatgaResult<Unit>> HandleAsync(PayOrder request, CancellationToken token) => default;
            }

            [Audited]
            public sealed class WatchOrdersHandler : IStreamRequestHandler<WatchOrders, int>
            {
                public IAsyncEnumerable<int> HandleAsync(WatchOrders request, CancellationToken token) => null!;
            }
            """ + Behaviors);

    [Fact]
    public Task A_behavior_of_the_assembly_that_applies_to_no_handler_is_reported() =>
        AnalyzerVerifier<UnusedBehaviorAnalyzer>.ExpectAsync(
            "[assembly: [|PipelineBehavior(typeof(ForCommands<,>))|]]\n" + QueryHandler + Behaviors,
            "'ForCommands' never runs here, "
            + "because its interface and constraints do not match any request that this project handles");

    [Fact]
    public Task A_behavior_of_the_assembly_does_not_have_to_apply_to_all_handlers() =>
        AnalyzerVerifier<UnusedBehaviorAnalyzer>.ExpectAsync(
            "[assembly: PipelineBehavior(typeof(ForCommands<,>))]\n" + QueryHandler + """

            public sealed class PayOrderHandler : IRequestHandler<PayOrder>
            {
                public ValueTask<CatgaResult<Unit>> HandleAsync(PayOrder request, CancellationToken token) => default;
            }
            """ + Behaviors);

    [Fact]
    public Task A_type_that_is_not_a_behavior_is_reported_by_another_diagnostic() =>
        AnalyzerVerifier<UnusedBehaviorAnalyzer>.ExpectAsync(
            "[PipelineBehavior(typeof(List<>))]\n" + QueryHandler + Behaviors);

    [Fact]
    public Task Nothing_is_reported_in_a_project_without_handlers() =>
        AnalyzerVerifier<UnusedBehaviorAnalyzer>.ExpectAsync(Behaviors);
}
