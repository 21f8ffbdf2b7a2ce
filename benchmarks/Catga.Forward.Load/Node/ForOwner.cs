#if OWNERS
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
#endif

namespace Catga.Forward.Load.Node;

/// <summary>A command that does nothing, on the node that has claimed its name.</summary>
internal sealed record ForOwner(string Name, int Number) : ICommand<Done>
{
    public static ForOwner Example { get; } = new(Nothing.Example.Name, Nothing.Example.Number);
}

#if OWNERS
[ForwardToOwner<Done>(nameof(ForOwner.Name))]
#endif
internal sealed class ForOwnerHandler : IRequestHandler<ForOwner, Done>
{
    private static readonly Done Answer = new(IsDone: true);

    public ValueTask<CatgaResult<Done>> HandleAsync(ForOwner request, CancellationToken cancellationToken) =>
        new(CatgaResult<Done>.Success(Answer));

#if OWNERS
    public static void AddClaims(IServiceCollection services) => services.AddKeyClaims<Done>();

    // The claim lasts until the process ends.
    public static void MapClaim(WebApplication app) => app.MapPost(
        NodePaths.Claim,
        async (IKeyClaims<Done> claims) => (await claims.ClaimAsync(ForOwner.Example.Name, Answer)).FencingToken.Value);
#endif
}
