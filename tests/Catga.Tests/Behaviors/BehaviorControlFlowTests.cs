using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Behaviors;

public sealed class BehaviorControlFlowTests : IDisposable
{
    private readonly ServiceProvider _services = TestServiceProviders.Build();
    private readonly IMediator _mediator;

    public BehaviorControlFlowTests() => _mediator = _services.Mediator();

    [Fact]
    public async Task A_behavior_can_return_a_failed_result_without_running_the_handler()
    {
        CatgaResult<int> result = await _mediator.SendAsync(new Withdraw(-1));

        Assert.Equal(CatgaErrorCodes.Invalid, result.Error?.Code);
        Assert.Empty(_services.CallLog());
    }

    [Fact]
    public async Task A_behavior_can_pass_on_another_request()
    {
        Assert.Equal(50, (await _mediator.SendAsync(new Withdraw(42))).Value);
        Assert.Equal(["withdraw 50"], _services.CallLog());
    }

    [Fact]
    public async Task A_behavior_can_call_the_rest_of_the_chain_twice()
    {
        CatgaResult<string> result = await _mediator.SendAsync(new CallFlakyShop());

        Assert.Equal("awake", result.Value);
        Assert.Equal(["> inner", "call 1", "< inner", "> inner", "call 2", "< inner"], _services.CallLog());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_exception_of_a_handler_reaches_the_caller_unchanged(bool late)
    {
        InvalidDataException thrown = new("the disk is full");

        InvalidDataException caught = await Assert.ThrowsAsync<InvalidDataException>(
            async () => await _mediator.SendAsync(new Throw(thrown, late)));

        Assert.Same(thrown, caught);
        Assert.StartsWith("   at Catga.Tests.Behaviors.ThrowHandler.", caught.StackTrace, StringComparison.Ordinal);
        Assert.Equal(["> outer"], _services.CallLog());
    }

    [Fact]
    public async Task The_stack_trace_shows_handlers_and_behaviors_but_no_generated_code()
    {
        Throw request = new(new InvalidDataException("the disk is full"), Late: false);

        InvalidDataException caught = await Assert.ThrowsAsync<InvalidDataException>(
            async () => await _mediator.SendAsync(request));

        Assert.Contains("ThrowHandler.HandleAsync", caught.StackTrace, StringComparison.Ordinal);
        Assert.Contains("NotedBehavior", caught.StackTrace, StringComparison.Ordinal);
        Assert.DoesNotContain("Catga.Generated", caught.StackTrace, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cancellation_reaches_the_handler_and_its_exception_reaches_the_caller()
    {
        using CancellationTokenSource cancelling = new();
        Task<CatgaResult<string>> sending = _mediator.SendAsync(new WaitForCancellation(), cancelling.Token).AsTask();

        await cancelling.CancelAsync();

        OperationCanceledException cancelled = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sending);
        Assert.Equal(cancelling.Token, cancelled.CancellationToken);
        Assert.True(sending.IsCanceled);
    }

    [Fact]
    public async Task The_handler_gets_the_token_that_the_behavior_passes_on()
    {
        using CancellationTokenSource source = new();

        Assert.Equal(source.Token, (await _mediator.SendAsync(new AskForToken(), source.Token)).Value);
        Assert.Equal(CancellationToken.None, (await _mediator.SendAsync(new AskForToken(), new(canceled: true))).Value);
    }

    [Fact]
    public async Task A_behavior_that_implements_its_interface_explicitly_is_called_through_it()
    {
        Assert.Equal("answer", (await _mediator.SendAsync(new ThroughExplicitBehavior())).Value);
        Assert.Equal(["explicit", "handler"], _services.CallLog());
    }

    public void Dispose() => _services.Dispose();
}
