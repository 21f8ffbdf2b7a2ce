using Catga;
using Catga.Jobs;
using Microsoft.AspNetCore.Builder;

namespace Depot;

/// <summary>Batches of commands whose items succeed, fail or hang.</summary>
internal static class Batches
{
    internal static void MapBatches(this WebApplication app)
    {
        app.MapPost("/batches/{id}", async (Guid id, int items, int hanging, IJobScheduler jobs, CancellationToken stop) =>
        {
            IEnumerable<ICommand> commands = Enumerable.Range(0, items - hanging).Select(CreateItem)
                .Concat(Enumerable.Repeat(new Export("hangs"), hanging));
            return Routes.Answer(await jobs.EnqueueBatchAsync(commands, then: new AddEffect("reported", $"{id}"), id, stop));
        });
        app.MapGet("/batches/{id}", async (Guid id, IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.GetBatchAsync(id, stop)));
        app.MapPost("/batches/{id}/stop", async (Guid id, IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.StopBatchAsync(id, stop)));
    }

    private static ICommand CreateItem(int number) => (number % 100) switch
    {
        0 => new Export("fails-for-good"),
        1 => new Export($"{number}"),
        _ => new AddEffect("item", $"{number}"),
    };
}
