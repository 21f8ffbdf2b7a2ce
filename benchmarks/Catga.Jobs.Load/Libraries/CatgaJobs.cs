using Catga.Cluster;
using Catga.Jobs.Load.Queues;

namespace Catga.Jobs.Load.Libraries;

/// <summary>Delayed commands of Catga, with the same setup as its enqueued ones.</summary>
internal sealed class CatgaJobs(string connection, RunRecorder runs, string name) : IJobLibrary
{
    private readonly CatgaQueue _service = new(connection, new(), runs: runs);

    public Task StartAsync() => _service.StartAsync();

    public async Task StoreAsync(JobRows rows, DateTimeOffset due)
    {
        ICommand work = name == "no-transaction" ? new PlainWork() : new Work();
        Guid id = (await _service.Jobs.SendAtAsync(work, due)).Value;

        // Earlier defaults keep a delayed command in the other table.
        foreach (string table in (string[])["\"CatgaWork\"", "\"CatgaJobRuns\""])
            await rows.CopyAsync(table, $"\"Id\" = '{id}'", "\"Id\" = md5(\"Id\"::text || copy)::uuid");
    }

    public ValueTask DisposeAsync() => _service.DisposeAsync();
}

internal sealed record PlainWork : ICommand;

[NotTransactional]
internal sealed class PlainWorkHandler(WorkHandler work) : IRequestHandler<PlainWork>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(PlainWork request, CancellationToken cancellationToken) =>
        work.HandleAsync(new(), cancellationToken);
}

internal sealed record Work : ICommand;

internal sealed class WorkHandler(RunRecorder runs, CommandScope command) : IRequestHandler<Work>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Work request, CancellationToken cancellationToken)
    {
        runs.Note($"{command.Current!.CommandId}");
        return new(CatgaResult.Success());
    }
}
