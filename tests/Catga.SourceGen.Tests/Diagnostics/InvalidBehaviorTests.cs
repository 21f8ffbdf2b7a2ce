using Catga.SourceGen.Diagnostics;

namespace Catga.SourceGen.Tests.Diagnostics;

public sealed class InvalidBehaviorTests
{
    private const string Around = """

        public sealed record GetOrder : IQuery<string>;

        public abstract class GetOrderBase : IRequestHandler<GetOrder, string>
        {
            public ValueTask<CatgaResult<string>> HandleAsync(GetOrder request, CancellationToken token) => default;
        }

        public abstract class Behavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
            where TRequest : IRequest<TResponse>
        {
            public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
                TRequest request, TNext next, CancellationToken token)
                where TNext : struct, INext<TRequest, TResponse> => next.InvokeAsync(request, token);
        }
        """;

    [Fact]
    public Task A_type_that_implements_no_behavior_interface_is_reported_inside_typeof() =>
        AnalyzerVerifier<InvalidBehaviorAnalyzer>.ExpectAsync("""
            [assembly: PipelineBehavior(typeof([|List<>|]))]

            [PipelineBehavior(typeof([|string|]), Order = 1), PipelineBehavior(typeof([|ISender|]))]
            public sealed class GetOrderHandler : GetOrderBase;
            """ + Around,
            "'List' cannot be used as a behavior: it implements neither IPipelineBehavior<,> nor IStreamPipelineBehavior<,>",
            "'String' cannot be used as a behavior: it implements neither IPipelineBehavior<,> nor IStreamPipelineBehavior<,>",
            "'ISender' cannot be used as a behavior: it is not a class");

    [Fact]
    public Task A_behavior_that_cannot_be_created_or_accessed_is_reported() =>
        AnalyzerVerifier<InvalidBehaviorAnalyzer>.ExpectAsync("""
            public static class Orders
            {
                [PipelineBehavior(typeof([|Behavior<,>|]))]
                [PipelineBehavior(typeof([|Closed<,>|]))]
                [PipelineBehavior(typeof([|Hidden|]))]
                internal sealed class GetOrderHandler : GetOrderBase;

                private sealed class Hidden : Behavior<GetOrder, string>;
            }

            public sealed class Closed<TRequest, TResponse> : Behavior<TRequest, TResponse>
                where TRequest : IRequest<TResponse>
            {
                internal Closed()
                {
                }
            }
            """ + Around,
            "'Behavior' cannot be used as a behavior: it is abstract, so use a class that derives from it",
            "'Closed' cannot be used as a behavior: it has no public constructor",
            "'Hidden' cannot be used as a behavior: generated code cannot access it, "
            + "so make it and the types that contain it internal or public");

    [Fact]
    public Task Open_closed_nested_and_stream_behaviors_are_not_reported() =>
        AnalyzerVerifier<InvalidBehaviorAnalyzer>.ExpectAsync("""
            [assembly: PipelineBehavior(typeof(Audit<,>))]

            [PipelineBehavior(typeof(Audit<GetOrder, string>))]
            [PipelineBehavior(typeof(GetOrderHandler.ForGetOrder))]
            [PipelineBehavior(typeof(Slow<>))]
            public sealed class GetOrderHandler : GetOrderBase
            {
                internal sealed class ForGetOrder : Behavior<GetOrder, string>;
            }

            internal sealed class Audit<TRequest, TResponse>(IMediator mediator) : Behavior<TRequest, TResponse>
                where TRequest : IRequest<TResponse>;

            public sealed class Slow<TItem> : IStreamPipelineBehavior<IStreamRequest<TItem>, TItem>
            {
                public IAsyncEnumerable<TItem> HandleAsync<TNext>(
                    IStreamRequest<TItem> request, TNext next, CancellationToken token)
                    where TNext : struct, IStreamNext<IStreamRequest<TItem>, TItem> => next.Invoke(request, token);
            }
            """ + Around);
}
