using Catga;
using Catga.Jobs;

namespace Depot;

/// <summary>A command that takes some time, so that a crash hits it in the middle.</summary>
internal sealed record Pick(string Text) : ICommand;

[Background(Queue = "picks")]
internal sealed class PickHandler(IEffects effects) : IRequestHandler<Pick>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Pick request, CancellationToken cancellationToken)
    {
        effects.Add("picked", request.Text);
        using PeriodicTimer work = new(TimeSpan.FromMilliseconds(400));
        await work.WaitForNextTickAsync(cancellationToken);
        return Unit.Value;
    }
}
