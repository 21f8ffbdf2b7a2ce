using BenchmarkDotNet.Attributes;
using Catga.Benchmarks.Messages;
using Catga.Benchmarks.Peers;
using static Catga.Benchmarks.Peers.MediatRPeer;

namespace Catga.Benchmarks.Scenarios;

/// <summary>A handler that really suspends. The bytes are exact; the times depend on the thread pool.</summary>
public class SendToSuspendingHandler
{
    private const int Sends = 64;
    private readonly YieldingRequest _yield = new();
    private readonly YieldingPassThroughRequest _passThrough = new();
    private readonly YieldingAsyncBehaviorRequest _asyncBehavior = new();
    private readonly IRequestHandler<YieldingRequest, Response> _handler = new YieldingRequestHandler();
    private readonly IMediator _catga = CatgaPeer.Mediator();
    private readonly MediatR.IMediator _mediatR = MediatRPeer.Mediator();
    private readonly Mediator.IMediator _mediator = MediatorPeer.Start();
    private readonly YieldingMessage _message = new();
    private readonly YieldingPassThroughMessage _passThroughMessage = new();
    private readonly YieldingAsyncBehaviorMessage _asyncBehaviorMessage = new();
    private readonly MediatRRequest<YieldingRequest> _mediatRRequest = new();
    private readonly MediatRRequest<YieldingPassThroughRequest> _mediatRPassThrough = new();
    private readonly MediatRRequest<YieldingAsyncBehaviorRequest> _mediatRAsyncBehavior = new();

    [Benchmark(Baseline = true, OperationsPerInvoke = Sends, Description = "direct call, handler's interface")]
    public async Task Direct()
    {
        for (int send = 0; send < Sends; send++)
            await _handler.HandleAsync(_yield, default);
    }

    [Benchmark(OperationsPerInvoke = Sends, Description = "Catga, no behavior")]
    public async Task CatgaNone()
    {
        for (int send = 0; send < Sends; send++)
            _ = await _catga.SendAsync(_yield);
    }

    [Benchmark(OperationsPerInvoke = Sends, Description = "Catga, three that hand on")]
    public async Task CatgaPass()
    {
        for (int send = 0; send < Sends; send++)
            _ = await _catga.SendAsync(_passThrough);
    }

    [Benchmark(OperationsPerInvoke = Sends, Description = "Catga, three async ones")]
    public async Task CatgaAwait()
    {
        for (int send = 0; send < Sends; send++)
            _ = await _catga.SendAsync(_asyncBehavior);
    }

    [Benchmark(OperationsPerInvoke = Sends, Description = "Mediator, no behavior")]
    public async Task MediatorNone()
    {
        for (int send = 0; send < Sends; send++)
            await _mediator.Send(_message);
    }

    [Benchmark(OperationsPerInvoke = Sends, Description = "Mediator, three that hand on")]
    public async Task MediatorPass()
    {
        for (int send = 0; send < Sends; send++)
            await _mediator.Send(_passThroughMessage);
    }

    [Benchmark(OperationsPerInvoke = Sends, Description = "Mediator, three async ones")]
    public async Task MediatorAwait()
    {
        for (int send = 0; send < Sends; send++)
            await _mediator.Send(_asyncBehaviorMessage);
    }

    [Benchmark(OperationsPerInvoke = Sends, Description = "MediatR, no behavior")]
    public async Task MediatRNone()
    {
        for (int send = 0; send < Sends; send++)
            await _mediatR.Send(_mediatRRequest);
    }

    [Benchmark(OperationsPerInvoke = Sends, Description = "MediatR, three that hand on")]
    public async Task MediatRPass()
    {
        for (int send = 0; send < Sends; send++)
            await _mediatR.Send(_mediatRPassThrough);
    }

    [Benchmark(OperationsPerInvoke = Sends, Description = "MediatR, three async ones")]
    public async Task MediatRAwait()
    {
        for (int send = 0; send < Sends; send++)
            await _mediatR.Send(_mediatRAsyncBehavior);
    }
}
