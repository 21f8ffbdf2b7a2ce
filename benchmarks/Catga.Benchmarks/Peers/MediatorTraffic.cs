using Catga.Benchmarks.Messages;

namespace Catga.Benchmarks.Peers;

/// <summary>The messages that the Mediator package sends before anything is measured.</summary>
internal static class MediatorTraffic
{
    internal static readonly Mediator.IRequest<Response>[] Messages =
    [
        new Traffic0(), new Traffic1(), new Traffic2(), new Traffic3(), new Traffic4(),
        new Traffic5(), new Traffic6(), new Traffic7(), new Traffic8(), new Traffic9(),
    ];
}

public sealed record Traffic0 : Mediator.IRequest<Response>;

public sealed record Traffic1 : Mediator.IRequest<Response>;

public sealed record Traffic2 : Mediator.IRequest<Response>;

public sealed record Traffic3 : Mediator.IRequest<Response>;

public sealed record Traffic4 : Mediator.IRequest<Response>;

public sealed record Traffic5 : Mediator.IRequest<Response>;

public sealed record Traffic6 : Mediator.IRequest<Response>;

public sealed record Traffic7 : Mediator.IRequest<Response>;

public sealed record Traffic8 : Mediator.IRequest<Response>;

public sealed record Traffic9 : Mediator.IRequest<Response>;

/// <summary>Handles the messages of one type.</summary>
public abstract class TrafficHandler<TMessage> : Mediator.IRequestHandler<TMessage, Response>
    where TMessage : Mediator.IRequest<Response>
{
    public ValueTask<Response> Handle(TMessage request, CancellationToken cancellationToken) => new(Response.Ready);
}

public sealed class Traffic0Handler : TrafficHandler<Traffic0>;

public sealed class Traffic1Handler : TrafficHandler<Traffic1>;

public sealed class Traffic2Handler : TrafficHandler<Traffic2>;

public sealed class Traffic3Handler : TrafficHandler<Traffic3>;

public sealed class Traffic4Handler : TrafficHandler<Traffic4>;

public sealed class Traffic5Handler : TrafficHandler<Traffic5>;

public sealed class Traffic6Handler : TrafficHandler<Traffic6>;

public sealed class Traffic7Handler : TrafficHandler<Traffic7>;

public sealed class Traffic8Handler : TrafficHandler<Traffic8>;

public sealed class Traffic9Handler : TrafficHandler<Traffic9>;
