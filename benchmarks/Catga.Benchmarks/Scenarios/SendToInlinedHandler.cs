using BenchmarkDotNet.Attributes;
using Catga.Benchmarks.Messages;
using Catga.Benchmarks.Peers;
using static Catga.Benchmarks.Peers.MediatRPeer;

namespace Catga.Benchmarks.Scenarios;

/// <summary>A handler that the compiler can inline.</summary>
public class SendToInlinedHandler
{
    private readonly InlinedRequest _inlinedRequest = new();
    private readonly IRequest<Response> _request = new InlinedRequest();
    private readonly InlinedRequestHandler _handler = new();
    private readonly IRequestHandler<InlinedRequest, Response> _interface = new InlinedRequestHandler();
    private readonly IMediator _catga = CatgaPeer.Mediator();
    private readonly MediatR.IMediator _mediatR = MediatRPeer.Mediator();
    private readonly MediatRRequest<InlinedRequest> _mediatRRequest = new();

    [Benchmark(Baseline = true, Description = "direct call, handler's interface")]
    public bool DirectInterface() => _interface.HandleAsync(_inlinedRequest, default).IsCompletedSuccessfully;

    [Benchmark(Description = "direct call, handler's class")]
    public bool DirectClass() => _handler.HandleAsync(_inlinedRequest, default).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, bound call")]
    public bool CatgaBound() => _catga.SendAsync(_inlinedRequest).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, bound call with both types named")]
    public bool CatgaTyped() => _catga.SendAsync<InlinedRequest, Response>(_inlinedRequest).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, request known by its interface")]
    public bool CatgaInterface() => _catga.SendAsync(_request).IsCompletedSuccessfully;

    [Benchmark(Description = "MediatR")]
    public bool WithMediatR() => _mediatR.Send(_mediatRRequest).IsCompletedSuccessfully;
}
