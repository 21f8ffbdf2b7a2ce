namespace Catga.Compare.Load.Application;

/// <summary>A query that does nothing.</summary>
internal sealed record Ping(long Number) : IQuery<long>;

internal sealed class PingHandler : IRequestHandler<Ping, long>
{
    public ValueTask<CatgaResult<long>> HandleAsync(Ping request, CancellationToken cancellationToken) =>
        new(request.Number);
}
