using BenchmarkDotNet.Attributes;
using Catga.Benchmarks.Messages;
using Catga.Benchmarks.Peers;
using Microsoft.Extensions.DependencyInjection;
using ScopedMediator;
using static Catga.Benchmarks.Peers.MediatRPeer;

namespace Catga.Benchmarks.Scenarios;

/// <summary>Creates a scope, sends one request to a scoped handler, and disposes the scope.</summary>
public class SendInNewScope
{
    private readonly ScopedRequest _scoped = new();
    private readonly MediatRRequest<ScopedRequest> _mediatRRequest = new();
    private readonly IServiceProvider _services = CatgaPeer.Start();
    private readonly IMediator _root;
    private readonly IServiceProvider _mediatRServices = MediatRPeer.Start();
    private readonly IServiceProvider _mediatorServices = ScopedPeer.Start();
    private readonly ScopedMessage _message = new();

    public SendInNewScope() => _root = _services.GetRequiredService<IMediator>();

    [Benchmark(Baseline = true, Description = "resolving the handler and calling it")]
    public bool Direct()
    {
        using IServiceScope scope = _services.CreateScope();
        return scope.ServiceProvider.GetRequiredService<ScopedRequestHandler>()
            .HandleAsync(_scoped, default).IsCompletedSuccessfully;
    }

    [Benchmark(Description = "Catga, resolving the mediator and sending")]
    public bool CatgaInScope()
    {
        using IServiceScope scope = _services.CreateScope();
        return scope.ServiceProvider.GetRequiredService<IMediator>().SendAsync(_scoped).IsCompletedSuccessfully;
    }

    [Benchmark(Description = "Catga, from the root: the send opens the scope")]
    public bool CatgaFromRoot() => _root.SendAsync(_scoped).IsCompletedSuccessfully;

    [Benchmark(Description = "Mediator, resolving the mediator and sending")]
    public bool WithMediator()
    {
        using IServiceScope scope = _mediatorServices.CreateScope();
        return scope.ServiceProvider.GetRequiredService<Mediator.ISender>().Send(_message).IsCompletedSuccessfully;
    }

    [Benchmark(Description = "MediatR, resolving the mediator and sending")]
    public bool WithMediatR()
    {
        using IServiceScope scope = _mediatRServices.CreateScope();
        return scope.ServiceProvider.GetRequiredService<MediatR.ISender>()
            .Send(_mediatRRequest).IsCompletedSuccessfully;
    }
}
