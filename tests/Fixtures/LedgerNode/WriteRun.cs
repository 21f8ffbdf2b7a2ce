using Catga;
using Catga.Cluster;

namespace LedgerNode;

/// <summary>Writes an entry for a run of a job.</summary>
public sealed record WriteRun(string Job) : ICommand;

/// <summary>Writes the name of the job and the id of the run. A run that takes effect twice leaves two entries.</summary>
[ForwardToLeader]
[Transactional]
internal sealed class WriteRunHandler(ILedger ledger, CommandScope command) : IRequestHandler<WriteRun>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(WriteRun request, CancellationToken cancellationToken)
    {
        await ledger.WriteAsync($"{request.Job} {command.Current!.CommandId}", cancellationToken);
        return CatgaResult.Success();
    }
}
