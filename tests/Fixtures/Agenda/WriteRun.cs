using Catga;
using Catga.Cluster;

namespace Agenda;

/// <summary>Writes a note with the id of a run. A run that takes effect twice leaves two equal notes.</summary>
public sealed record WriteRun : ICommand;

[Transactional]
internal sealed class WriteRunHandler(INotes notes, CommandScope command) : IRequestHandler<WriteRun>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(WriteRun request, CancellationToken cancellationToken)
    {
        notes.Add($"run {command.Current!.CommandId}");
        return new(Unit.Value);
    }
}
