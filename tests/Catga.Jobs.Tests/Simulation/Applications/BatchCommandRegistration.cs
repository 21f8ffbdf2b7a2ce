using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Applications;

internal sealed record BatchItem(int Number) : ICommand;

internal sealed record ReportBatch(int Number) : ICommand;

internal sealed record StartBatch(int Number, bool RollsBack) : ICommand;

/// <summary>The commands of batches.</summary>
internal static class BatchCommandRegistration
{
    internal static IServiceCollection AddBatches(this IServiceCollection services) => services
        .AddCommand<BatchItem, BatchHandlers>()
        .AddCommand<ReportBatch, BatchHandlers>()
        .AddCommand<StartBatch, BatchHandlers>();

    internal static async Task<CatgaError?> StartAsync(this IJobScheduler jobs, TrackedBatch batch) =>
        (await jobs.EnqueueBatchAsync(batch.Items.Select(number => new BatchItem(number)), new ReportBatch(batch.Number), batch.Id)).Error;

    [Background(MaxAttempts = 50, FirstPauseSeconds = 1, LongestPauseSeconds = 2)]
    private sealed class BatchHandlers(SimulatedProcess replica, IEffects effects, IJobScheduler jobs)
        : IRequestHandler<BatchItem>, IRequestHandler<ReportBatch>, IRequestHandler<StartBatch>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(BatchItem request, CancellationToken cancellationToken)
        {
            await WorkAsync(nameof(BatchItem), request.Number, cancellationToken);
            return replica.World.Chance(0.2) ? CatgaError.Permanent("The item is wrong.")
                : replica.World.Chance(0.2) ? throw new SimulatedHandlerException()
                : Unit.Value;
        }

        public async ValueTask<CatgaResult<Unit>> HandleAsync(ReportBatch request, CancellationToken cancellationToken)
        {
            TrackedBatch batch = replica.World.Batches[request.Number];
            batch.Reports.Enqueue((await jobs.GetBatchAsync(batch.Id, cancellationToken)).GetValueOrThrow());
            await WorkAsync(nameof(ReportBatch), request.Number, cancellationToken);
            return Unit.Value;
        }

        public async ValueTask<CatgaResult<Unit>> HandleAsync(StartBatch request, CancellationToken cancellationToken) =>
            await jobs.StartAsync(replica.World.Batches[request.Number])
            ?? (request.RollsBack ? CatgaError.Invalid("The caller rolls back.") : CatgaResult.Success());

        private async Task WorkAsync(string handler, int number, CancellationToken cancellationToken)
        {
            (SimulationContext world, long began) = (replica.World, replica.World.Moment());
            world.Note($"{replica} begins {handler} {number}");
            await replica.WaitAsync(world.UpTo(world.Choose(0.2, 4)), world.Chance(0.5) ? cancellationToken : default);
            effects.Add(new(handler, number, began, world.Moment()));
        }
    }
}
