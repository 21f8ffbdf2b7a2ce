using BenchmarkDotNet.Attributes;
using Catga.Benchmarks.Messages;
using Catga.Benchmarks.Peers;
using static Catga.Benchmarks.Peers.MediatRPeer;

namespace Catga.Benchmarks.Scenarios;

/// <summary>A notification with four handlers that complete at once and are not inlined.</summary>
public class PublishToFourHandlers
{
    private readonly FourHandlerNotification _notification = new();
    private readonly MediatRNotification<FourHandlerNotification> _mediatRNotification = new();
    private readonly INotificationHandler<FourHandlerNotification> _first = new FirstNotificationHandler();
    private readonly INotificationHandler<FourHandlerNotification> _second = new SecondNotificationHandler();
    private readonly INotificationHandler<FourHandlerNotification> _third = new ThirdNotificationHandler();
    private readonly INotificationHandler<FourHandlerNotification> _fourth = new FourthNotificationHandler();
    private readonly IMediator _catga = CatgaPeer.Mediator();
    private readonly MediatR.IMediator _mediatR = MediatRPeer.Mediator();

    [Benchmark(Baseline = true, Description = "four direct calls, handlers' interface")]
    public bool Direct() =>
        _first.HandleAsync(_notification, default).IsCompletedSuccessfully
        & _second.HandleAsync(_notification, default).IsCompletedSuccessfully
        & _third.HandleAsync(_notification, default).IsCompletedSuccessfully
        & _fourth.HandleAsync(_notification, default).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, bound call")]
    public bool CatgaBound() => _catga.PublishAsync(_notification).IsCompletedSuccessfully;

    [Benchmark(Description = "Catga, notification known by its interface")]
    public bool CatgaInterface() => _catga.PublishAsync<INotification>(_notification).IsCompletedSuccessfully;

    [Benchmark(Description = "MediatR")]
    public bool WithMediatR() => _mediatR.Publish(_mediatRNotification).IsCompletedSuccessfully;
}
