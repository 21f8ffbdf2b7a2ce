using Catga.CodeFixes;
using Catga.SourceGen.Diagnostics;

namespace Catga.SourceGen.Tests.Diagnostics;

public sealed class MisplacedBehaviorAttributeTests
{
    private const string Around = """

        public sealed class Audit<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
            where TRequest : IRequest<TResponse>
        {
            public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
                TRequest request, TNext next, CancellationToken token)
                where TNext : struct, INext<TRequest, TResponse> => next.InvokeAsync(request, token);
        }
        """;

    [Fact]
    public Task The_attribute_is_reported_on_messages_notification_handlers_and_other_classes() =>
        AnalyzerVerifier<MisplacedBehaviorAttributeAnalyzer>.ExpectAsync("""
            [[|PipelineBehavior(typeof(Audit<,>))|]]
            public sealed record GetOrder : IQuery<string>;

            public sealed record OrderPlaced : INotification;

            [[|PipelineBehavior(typeof(Audit<,>), Order = 3)|]]
            public sealed class OnPlaced : INotificationHandler<OrderPlaced>
            {
                public ValueTask HandleAsync(OrderPlaced notification, CancellationToken token) => default;
            }

            [Serializable, [|PipelineBehavior(typeof(Audit<,>))|]]
            public partial class Something;
            public partial class Something;
            """ + Around,
            "[PipelineBehavior] has no effect on 'GetOrder', because it is a message. "
            + "Put the attribute on a request handler, on another attribute, or on the assembly.",
            "[PipelineBehavior] has no effect on 'OnPlaced', because it is a notification handler, "
            + "and notifications have no behaviors. Put the attribute on a request handler, on another attribute, "
            + "or on the assembly.",
            "[PipelineBehavior] has no effect on 'Something', because it is not a handler. "
            + "Put the attribute on a request handler, on another attribute, or on the assembly.");

    [Fact]
    public Task The_attribute_is_reported_on_an_abstract_handler() =>
        AnalyzerVerifier<MisplacedBehaviorAttributeAnalyzer>.ExpectAsync("""
            public sealed record GetOrder : IQuery<string>;

            [[|PipelineBehavior(typeof(Audit<,>))|]]
            public abstract class Common : IRequestHandler<GetOrder, string>
            {
                public abstract ValueTask<CatgaResult<string>> HandleAsync(GetOrder request, CancellationToken token);
            }
            """ + Around,
            "[PipelineBehavior] has no effect on 'Common', because it is an abstract class, "
            + "and the attribute is not inherited. "
            + "Put the attribute on a request handler, on another attribute, or on the assembly.");

    [Fact]
    public Task The_attribute_is_not_reported_on_handlers_attributes_and_the_assembly() =>
        AnalyzerVerifier<MisplacedBehaviorAttributeAnalyzer>.ExpectAsync("""
            [assembly: PipelineBehavior(typeof(Audit<,>))]

            public sealed record GetOrder : IQuery<string>;
            public sealed record WatchOrders : IStreamRequest<int>;

            [PipelineBehavior(typeof(Audit<,>))]
            public sealed partial class GetOrderHandler;

            public sealed partial class GetOrderHandler : IRequestHandler<GetOrder, string>
            {
                public ValueTask<CatgaResult<string>> HandleAsync(GetOrder request, CancellationToken token) => default;
            }

            [PipelineBehavior(typeof(Audit<,>))]
            public sealed class WatchOrdersHandler : IStreamRequestHandler<WatchOrders, int>
            {
                public IAsyncEnumerable<int> HandleAsync(WatchOrders request, CancellationToken token) => null!;
            }

            [PipelineBehavior(typeof(Audit<,>))]
            public class AuditedAttribute : Attribute;
            """ + Around);

    [Fact]
    public Task The_fix_removes_only_this_attribute() =>
        CodeFixVerifier<MisplacedBehaviorAttributeAnalyzer, RemoveAttributeFix>.ExpectAsync(
            """
            [Serializable, PipelineBehavior(typeof(Audit<,>))]
            public sealed record GetOrder : IQuery<string>;
            """ + Around,
            """
            [Serializable]
            public sealed record GetOrder : IQuery<string>;
            """ + Around);
}
