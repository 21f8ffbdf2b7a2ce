// A node that loses its leadership beside a job that ignores its token runs other jobs when it leads again.
// Uses: Works
using Catga.Store;
using Catga.Testing;

await using TestCluster cluster = await TestCluster.StartAsync(
    services => services.AddRequestHandler<Step, Unit, StepHandler>().AddReplicatedStore().AddJobs(), nodes: 2);
IJobScheduler jobs = cluster.Leader.Services.GetRequiredService<IJobScheduler>();
await jobs.SendAtAsync(new Step("long"), cluster.Clock.GetUtcNow()).OkAsync();
await UntilAsync("the long job", () => Seen.Count == 1);

cluster.Elect(cluster.Nodes[1]);
cluster.Elect(cluster.Nodes[0]);
await jobs.SendAtAsync(new Step("quick"), cluster.Clock.GetUtcNow()).OkAsync();

await UntilAsync("the other job", () => Seen.Contains("quick"));
Gate.SetResult();

record Step(string Name) : ICommand;

class StepHandler : IRequestHandler<Step>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Step request, CancellationToken cancellationToken)
    {
        Seen.Enqueue(request.Name);
        if (request.Name == "long")
            await Gate.Task;
        return Unit.Value;
    }
}
