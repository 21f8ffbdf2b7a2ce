using BenchmarkDotNet.Attributes;
using Catga.Benchmarks.Messages;
using Catga.Benchmarks.Peers;
using static Catga.Benchmarks.Peers.MediatRPeer;

namespace Catga.Benchmarks.Scenarios;

/// <summary>An async handler that completes at once.</summary>
public class SendToAsyncHandler
{
    private readonly AsyncRequest _asyncRequest = new();
    private readonly IRequest<Response> _request = new AsyncRequest();
    private readonly AsyncRequestHandler _handler = new();
    private readonly IRequestHandler<AsyncRequest, Response> _interface = new AsyncRequestHandler();
    private readonly IMediator _catga = CatgaPeer.Mediator();
    private readonly MediatR.IMediator _mediatR = MediatRPeer.Mediator();
    private readonly MediatRRequest<AsyncRequest> _mediatRRequest = new();

    [Benchmark(Baseline = true, Description = "direct call, handler's interface")]
    public bool DirectInterface() => _interface.HandleAsync(_asyncRequest, default).IsCompletedSuccessfully;

    [Benchmark(Description = "direct call, handler's class")]
    public bool DirectClass() => _handler.HandleAsync(_asyncRequest, default).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, bound call")]
    public bool CatgaBound() => _catga.SendAsync(_asyncRequest).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, bound call with both types named")]
    public bool CatgaTyped() => _catga.SendAsync<AsyncRequest, Response>(_asyncRequest).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, request known by its interface")]
    public bool CatgaInterface() => _catga.SendAsync(_request).IsCompletedSuccessfully;

    [Benchmark(Description = "MediatR")]
    public bool WithMediatR() => _mediatR.Send(_mediatRRequest).IsCompletedSuccessfully;
}
