using Catga;

namespace Depot;

/// <summary>Stores a fencing token, unless a newer one is stored.</summary>
internal sealed record UseToken(long Token) : ICommand;

internal sealed class UseTokenHandler(IEffects effects) : IRequestHandler<UseToken>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(UseToken request, CancellationToken cancellationToken) =>
        effects.CheckFenceAsync(new FencingToken(request.Token), cancellationToken);
}
