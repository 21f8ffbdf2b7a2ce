using Catga;
using Catga.Jobs;

namespace Depot;

/// <summary>A command with a key. Its backoff does not end in any year in which a test reads it.</summary>
internal sealed record Ship(string Truck, string Text) : ICommand;

[Background(Queue = "shipments", FirstPauseSeconds = int.MaxValue, SkipsDuplicates = true)]
[OneAtATime(nameof(Ship.Truck))]
internal sealed class ShipHandler(IEffects effects, Trouble trouble) : IRequestHandler<Ship>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Ship request, CancellationToken cancellationToken)
    {
        await trouble.CauseAsync(request.Text, cancellationToken);
        int earlier = await effects.CountAsync("shipped", cancellationToken);
        effects.Add("shipped", $"{request.Text} as number {earlier + 1}");
        return Unit.Value;
    }
}
