using Catga.Tests.Behaviors;

[assembly: Catga.PipelineBehavior(typeof(ForClasses<,>))]
[assembly: Catga.PipelineBehavior(typeof(ForStructs<,>))]
[assembly: Catga.PipelineBehavior(typeof(ForUnmanaged<,>))]
[assembly: Catga.PipelineBehavior(typeof(ForEmptyConstructors<,>))]
[assembly: Catga.PipelineBehavior(typeof(ForCommands<,>))]
[assembly: Catga.PipelineBehavior(typeof(ForQueries<,>))]
[assembly: Catga.PipelineBehavior(typeof(ForListAnswers<,>))]
[assembly: Catga.PipelineBehavior(typeof(ForArrayAnswers<,>))]
[assembly: Catga.PipelineBehavior(typeof(ForClassAnswers<,>))]
[assembly: Catga.PipelineBehavior(typeof(ForNotNullAnswers<,>))]
[assembly: Catga.PipelineBehavior(typeof(ForComparableAnswers<,>))]
[assembly: Catga.PipelineBehavior(typeof(ForOneRequest<>))]
[assembly: Catga.PipelineBehavior(typeof(ForOneRequestAndAnswer))]

namespace Catga.Tests.Behaviors;

/// <summary>Marks the requests of these tests, so that the behaviors below do not apply to other requests.</summary>
internal interface IConstrained;

internal sealed class ForClasses<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("class", callLog)
    where TRequest : class, IConstrained;

internal sealed class ForStructs<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("struct", callLog)
    where TRequest : struct, IConstrained;

internal sealed class ForUnmanaged<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("unmanaged", callLog)
    where TRequest : unmanaged, IConstrained;

internal sealed class ForEmptyConstructors<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("new()", callLog)
    where TRequest : class, IConstrained, new();

internal sealed class ForCommands<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("command", callLog)
    where TRequest : ICommand<TResponse>, IConstrained;

internal sealed class ForQueries<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("query", callLog)
    where TRequest : IQuery<TResponse>, IConstrained;

internal sealed class ForListAnswers<TRequest, TItem>(CallLog callLog)
    : NotedBehavior<TRequest, List<TItem>>("list", callLog)
    where TRequest : IConstrained;

internal sealed class ForArrayAnswers<TRequest, TItem>(CallLog callLog)
    : NotedBehavior<TRequest, TItem[]>("array", callLog)
    where TRequest : IConstrained;

internal sealed class ForClassAnswers<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("class answer", callLog)
    where TRequest : IConstrained
    where TResponse : class;

internal sealed class ForNotNullAnswers<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("not null answer", callLog)
    where TRequest : IConstrained
    where TResponse : notnull;

internal sealed class ForComparableAnswers<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("comparable answer", callLog)
    where TRequest : IConstrained
    where TResponse : struct, IComparable<TResponse>;

/// <summary>Only the response type is generic. The request type is fixed.</summary>
internal sealed class ForOneRequest<TResponse>(CallLog callLog)
    : NotedBehavior<ConstrainedStruct, TResponse>("that struct", callLog);

/// <summary>A behavior that is not generic.</summary>
internal sealed class ForOneRequestAndAnswer(CallLog callLog)
    : NotedBehavior<ConstrainedQuery, List<string>>("that query", callLog);

internal readonly record struct ConstrainedStruct(int Number) : ICommand<int>, IConstrained;

internal sealed class ConstrainedStructHandler : IRequestHandler<ConstrainedStruct, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(ConstrainedStruct request, CancellationToken cancellationToken) =>
        new(request.Number);
}

internal readonly record struct StructWithText(string Text) : IRequest, IConstrained;

internal sealed class StructWithTextHandler : IRequestHandler<StructWithText>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(StructWithText request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success());
}

internal sealed record ConstrainedQuery : IQuery<List<string>>, IConstrained;

internal sealed class ConstrainedQueryHandler : IRequestHandler<ConstrainedQuery, List<string>>
{
    public ValueTask<CatgaResult<List<string>>> HandleAsync(
        ConstrainedQuery request, CancellationToken cancellationToken) =>
        new(new List<string>());
}

internal sealed record ConstrainedCommand(string Name) : ICommand<byte[]>, IConstrained;

internal sealed class ConstrainedCommandHandler : IRequestHandler<ConstrainedCommand, byte[]>
{
    public ValueTask<CatgaResult<byte[]>> HandleAsync(
        ConstrainedCommand request, CancellationToken cancellationToken) =>
        new((byte[])[]);
}

/// <summary>Has a constructor without parameters, but <c>new()</c> cannot call it. Its response can be null.</summary>
internal sealed record WithRequiredName : IRequest<string?>, IConstrained
{
    public required string Name { get; init; }
}

internal sealed class WithRequiredNameHandler : IRequestHandler<WithRequiredName, string?>
{
    public ValueTask<CatgaResult<string?>> HandleAsync(WithRequiredName request, CancellationToken cancellationToken) =>
        new(request.Name);
}
