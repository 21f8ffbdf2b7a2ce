using Catga;
using Catga.Cluster;
using Microsoft.Extensions.Configuration;

namespace Agenda;

/// <summary>Writes a note, and answers with the name of the node that did it.</summary>
public sealed record WriteNote(string Text) : ICommand<string>;

/// <summary>With the setting <c>HasTrouble</c>, it refuses a text that begins with "fails".</summary>
[ForwardToLeader]
[Transactional]
internal sealed class WriteNoteHandler(INotes notes, IClusterCoordinator cluster, IConfiguration settings)
    : IRequestHandler<WriteNote, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(WriteNote request, CancellationToken cancellationToken)
    {
        if (settings.GetValue<bool>("HasTrouble") && request.Text.StartsWith("fails", StringComparison.Ordinal))
            return new(CatgaError.Invalid("The pen is empty."));
        notes.Add(request.Text);
        return new(CatgaResult.Success(cluster.NodeId));
    }
}
