using Catga;
using Catga.Jobs;

namespace Depot;

/// <summary>A command without a transaction, so that it can hang without blocking SQLite.</summary>
internal sealed record Export(string Text) : ICommand;

[Background(Queue = "exports")]
[NotTransactional]
internal sealed class ExportHandler(ISender sender, Trouble trouble, CurrentRun run) : IRequestHandler<Export>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Export request, CancellationToken cancellationToken)
    {
        run.Report(percent: 50, "Page 1 of 2");
        await trouble.CauseAsync(request.Text, cancellationToken);
        return await sender.SendAsync(new AddEffect("exported", request.Text), cancellationToken);
    }
}
