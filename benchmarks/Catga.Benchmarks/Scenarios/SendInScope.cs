using BenchmarkDotNet.Attributes;
using Catga.Benchmarks.Messages;
using Catga.Benchmarks.Peers;
using Microsoft.Extensions.DependencyInjection;
using ScopedMediator;
using static Catga.Benchmarks.Peers.MediatRPeer;

namespace Catga.Benchmarks.Scenarios;

/// <summary>A scoped handler, in a scope that exists already, as in the middle of a web request.</summary>
public class SendInScope
{
    private readonly ScopedRequest _scoped = new();
    private readonly MediatRRequest<ScopedRequest> _mediatRRequest = new();
    private readonly IServiceProvider _scope;
    private readonly IMediator _catga;
    private readonly MediatR.ISender _mediatR;
    private readonly IServiceProvider _mediatorScope = ScopedPeer.Start().CreateScope().ServiceProvider;
    private readonly Mediator.ISender _mediator;
    private readonly ScopedMessage _message = new();

    public SendInScope()
    {
        _scope = CatgaPeer.Start().CreateScope().ServiceProvider;
        _catga = _scope.GetRequiredService<IMediator>();
        _mediatR = MediatRPeer.Start().CreateScope().ServiceProvider.GetRequiredService<MediatR.ISender>();
        _mediator = _mediatorScope.GetRequiredService<Mediator.ISender>();
    }

    [Benchmark(Baseline = true, Description = "resolving the handler")]
    public ScopedRequestHandler Resolve() => _scope.GetRequiredService<ScopedRequestHandler>();

    [Benchmark(Description = "resolving the handler and calling it")]
    public bool ResolveAndCall() =>
        _scope.GetRequiredService<ScopedRequestHandler>().HandleAsync(_scoped, default).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, bound call")]
    public bool CatgaBound() => _catga.SendAsync(_scoped).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, resolving the mediator and sending")]
    public bool CatgaResolved() =>
        _scope.GetRequiredService<IMediator>().SendAsync(_scoped).IsCompletedSuccessfully;

    [Benchmark(Description = "Mediator")]
    public bool WithMediator() => _mediator.Send(_message).IsCompletedSuccessfully;

    [Benchmark(Description = "Mediator, resolving the mediator and sending")]
    public bool WithMediatorResolved() =>
        _mediatorScope.GetRequiredService<Mediator.ISender>().Send(_message).IsCompletedSuccessfully;

    [Benchmark(Description = "MediatR")]
    public bool WithMediatR() => _mediatR.Send(_mediatRRequest).IsCompletedSuccessfully;
}
