using Catga;
using Catga.Jobs;
using Microsoft.AspNetCore.Builder;

namespace Depot;

/// <summary>Stop events.</summary>
/// <remarks>The handlers use existing queues, because the data of older releases lists all queues.</remarks>
internal static class Recalls
{
    internal static void MapRecalls(this WebApplication app)
    {
        app.MapPost("/recalls/{text}", async (
            string text, DateTimeOffset at, Guid id, IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.SendAtAsync(new Recall(text), at, id, stop)));
        app.MapPost("/runs/{id}/discard", async (Guid id, IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.DiscardRunAsync(id, stop)));
        app.MapPost("/queues/{queue}/stop", async (string queue, IJobScheduler jobs, CancellationToken stop) =>
            Routes.Answer(await jobs.StopRunsAsync(new() { Queue = queue, State = JobRunState.Waiting }, stop)));
    }
}

/// <summary>A command that always fails, so that its run can be discarded.</summary>
internal sealed record Recall(string Text) : ICommand;

[Background(Queue = "shipments")]
internal sealed class RecallHandler : IRequestHandler<Recall>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Recall request, CancellationToken cancellationToken) =>
        new(CatgaError.Permanent("The van has left."));
}

/// <summary>Writes every member of the stop event into its effect.</summary>
[Background(Queue = "picks")]
internal sealed class RecallStoppedHandler(IEffects effects, Trouble trouble) : INotificationHandler<RunStopped<Recall>>
{
    public async ValueTask HandleAsync(RunStopped<Recall> notification, CancellationToken cancellationToken)
    {
        await trouble.CauseAsync(notification.Command.Text, cancellationToken);
        effects.Add(
            "stopped", $"{notification.Command.Text}, run {notification.RunId}, discarded {notification.IsDiscarded}");
    }
}
