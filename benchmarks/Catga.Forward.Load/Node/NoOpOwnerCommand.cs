#if OWNERS
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
#endif

namespace Catga.Forward.Load.Node;

/// <summary>A command that does nothing, on the node that has claimed its name.</summary>
internal sealed record NoOpOwnerCommand(string Name, int Number) : ICommand<CommandResponse>
{
    public static NoOpOwnerCommand Example { get; } = new(NoOpCommand.Example.Name, NoOpCommand.Example.Number);
}

#if OWNERS
[ForwardToOwner<CommandResponse>(nameof(NoOpOwnerCommand.Name))]
#endif
internal sealed class NoOpOwnerCommandHandler : IRequestHandler<NoOpOwnerCommand, CommandResponse>
{
    private static readonly CommandResponse Answer = new(IsDone: true);

    public ValueTask<CatgaResult<CommandResponse>> HandleAsync(
        NoOpOwnerCommand request, CancellationToken cancellationToken) =>
        new(CatgaResult<CommandResponse>.Success(Answer));

#if OWNERS
    public static void AddClaims(IServiceCollection services) => services.AddKeyClaims<CommandResponse>();

    // The claim lasts until the process ends.
    public static void MapClaim(WebApplication app) => app.MapPost(
        NodePaths.Claim,
        async (IKeyClaims<CommandResponse> claims) =>
            (await claims.ClaimAsync(NoOpOwnerCommand.Example.Name, Answer)).FencingToken.Value);
#endif
}
