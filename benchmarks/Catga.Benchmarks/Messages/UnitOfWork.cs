namespace Catga.Benchmarks.Messages;

/// <summary>A scoped service that represents a connection or a DbContext.</summary>
public sealed class UnitOfWork
{
    public Response Response { get; } = Response.Ready;
}
