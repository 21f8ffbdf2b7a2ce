namespace Catga.Cluster.Database.Tests.Notes;

/// <summary>Writes a note on the leader.</summary>
public sealed record WriteNote(string Text) : ICommand;

[ForwardToLeader]
[Transactional]
internal sealed class WriteNoteHandler(NoteContext database, LeadershipScope leadership, Pause? pause = null)
    : IRequestHandler<WriteNote>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(WriteNote request, CancellationToken cancellationToken)
    {
        database.Notes.Add(new Note { Text = request.Text, Term = leadership.LeadershipTerm!.Term });
        await database.SaveChangesAsync(cancellationToken);
        if (pause is not null)
            await pause.HoldAsync();
        return CatgaResult.Success();
    }
}

/// <summary>Stops a handler after its changes were sent to the database, and before the commit.</summary>
internal sealed class Pause
{
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Begun => _begun.Task;

    public void End() => _ended.SetResult();

    public Task HoldAsync()
    {
        _begun.TrySetResult();
        return _ended.Task;
    }
}
