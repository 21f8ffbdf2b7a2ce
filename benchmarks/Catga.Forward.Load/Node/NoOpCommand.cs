namespace Catga.Forward.Load.Node;

/// <summary>A command that does nothing, on the leader.</summary>
internal sealed record NoOpCommand(string Name, int Number) : ICommand<CommandResponse>
{
    public static NoOpCommand Example { get; } = new("a command that does nothing", 42);
}

internal sealed record CommandResponse(bool IsDone);

[Cluster.ForwardToLeader]
internal sealed class NoOpCommandHandler : IRequestHandler<NoOpCommand, CommandResponse>
{
    private static readonly CommandResponse Answer = new(IsDone: true);

    public ValueTask<CatgaResult<CommandResponse>> HandleAsync(
        NoOpCommand request, CancellationToken cancellationToken) =>
        new(CatgaResult<CommandResponse>.Success(Answer));
}
