using System.Diagnostics;
using BenchmarkDotNet.Attributes;
using Catga.Benchmarks.Messages;
using Catga.Benchmarks.Peers;
using Catga.Telemetry;
using static Catga.Benchmarks.Peers.MediatRPeer;

namespace Catga.Benchmarks.Scenarios;

/// <summary>Behaviors around a handler that is not inlined and completes at once.</summary>
public class SendThroughBehaviors
{
    private readonly Ping _ping = new();
    private readonly PassThroughRequest _passThrough = new();
    private readonly AsyncBehaviorRequest _asyncBehavior = new();
    private readonly TracedRequest _traced = new();
    private readonly RunTimeBehaviorRequest _runTimeBehavior = new();
    private readonly IRequestHandler<Ping, Response> _handler = new PingHandler();
    private readonly IMediator _catga = CatgaPeer.Mediator();
    private readonly MediatR.IMediator _mediatR = MediatRPeer.Mediator();
    private readonly Mediator.IMediator _mediator = MediatorPeer.Start();
    private readonly PingMessage _message = new();
    private readonly PassThroughMessage _passThroughMessage = new();
    private readonly AsyncBehaviorMessage _asyncBehaviorMessage = new();
    private readonly MediatRRequest<Ping> _mediatRRequest = new();
    private readonly MediatRRequest<PassThroughRequest> _mediatRPassThrough = new();
    private readonly MediatRRequest<AsyncBehaviorRequest> _mediatRAsyncBehavior = new();

    // Each benchmark has a process of its own, and this listener ends with it.
    [GlobalSetup(Target = nameof(CatgaTraced))]
    public void Listen() => ActivitySource.AddActivityListener(new ActivityListener
    {
        ShouldListenTo = source => source.Name == CatgaTelemetry.ActivitySourceName,
        Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
    });

    [Benchmark(Baseline = true, Description = "direct call, handler's interface")]
    public bool Direct() => _handler.HandleAsync(_ping, default).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, no behavior")]
    public bool CatgaNone() => _catga.SendAsync(_ping).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, three that hand on")]
    public bool CatgaPass() => _catga.SendAsync(_passThrough).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, three async ones")]
    public bool CatgaAwait() => _catga.SendAsync(_asyncBehavior).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, three that hand on, added at run time")]
    public bool CatgaAdded() => _catga.SendAsync(_runTimeBehavior).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, tracing, nobody listens")]
    public bool CatgaUntraced() => _catga.SendAsync(_traced).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, tracing, every request recorded")]
    public bool CatgaTraced() => _catga.SendAsync(_traced).IsCompletedSuccessfully;

    [Benchmark(Description = "Mediator, no behavior")]
    public bool MediatorNone() => _mediator.Send(_message).IsCompletedSuccessfully;

    [Benchmark(Description = "Mediator, three that hand on")]
    public bool MediatorPass() => _mediator.Send(_passThroughMessage).IsCompletedSuccessfully;

    [Benchmark(Description = "Mediator, three async ones")]
    public bool MediatorAwait() => _mediator.Send(_asyncBehaviorMessage).IsCompletedSuccessfully;

    [Benchmark(Description = "MediatR, no behavior")]
    public bool MediatRNone() => _mediatR.Send(_mediatRRequest).IsCompletedSuccessfully;

    [Benchmark(Description = "MediatR, three that hand on")]
    public bool MediatRPass() => _mediatR.Send(_mediatRPassThrough).IsCompletedSuccessfully;

    [Benchmark(Description = "MediatR, three async ones")]
    public bool MediatRAwait() => _mediatR.Send(_mediatRAsyncBehavior).IsCompletedSuccessfully;
}
