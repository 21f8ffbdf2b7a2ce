using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Lifetimes;

public sealed class LazyHandlerTests
{
    [Theory]
    [InlineData(false, "created, before, handled, before, handled")]
    [InlineData(true, "before, created, handled, before, created, handled")]
    public async Task A_generated_chain_creates_its_handler_first_unless_it_is_lazy(bool isLazy, string expected)
    {
        await using ServiceProvider services = TestServiceProviders.Build(isLazy ? static all => all.ResolveHandlersLazily() : null);

        _ = (await services.Mediator().SendAsync(new AskTwice(), TestContext.Current.CancellationToken)).GetValueOrThrow();

        Assert.Equal(expected, string.Join(", ", services.CallLog()));
    }
}

internal sealed record AskTwice : IQuery<int>;

[Lifetime(ServiceLifetime.Transient)]
[PipelineBehavior(typeof(CallingTwice))]
internal sealed class AskTwiceHandler : IRequestHandler<AskTwice, int>
{
    private readonly CallLog _callLog;

    public AskTwiceHandler(CallLog callLog) => (_callLog = callLog).Note("created");

    public ValueTask<CatgaResult<int>> HandleAsync(AskTwice request, CancellationToken cancellationToken)
    {
        _callLog.Note("handled");
        return new(1);
    }
}

internal sealed class CallingTwice(CallLog callLog) : IPipelineBehavior<AskTwice, int>
{
    public async ValueTask<CatgaResult<int>> HandleAsync<TNext>(AskTwice request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<AskTwice, int>
    {
        callLog.Note("before");
        int first = (await next.InvokeAsync(request, cancellationToken)).GetValueOrThrow();
        callLog.Note("before");
        return first + (await next.InvokeAsync(request, cancellationToken)).GetValueOrThrow();
    }
}
