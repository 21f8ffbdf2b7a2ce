using Catga;
using Catga.Jobs;

namespace Depot;

/// <summary>The command of a job. Its effect names its run. Only the defaults of version 2 give it a queue.</summary>
internal sealed record Tick : ICommand;

internal sealed class TickHandler(IEffects effects, CurrentRun run) : IRequestHandler<Tick>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Tick request, CancellationToken cancellationToken)
    {
        effects.Add("ticked", $"{run.Id}");
        using PeriodicTimer work = new(TimeSpan.FromMilliseconds(400));
        await work.WaitForNextTickAsync(cancellationToken);
        return Unit.Value;
    }
}
