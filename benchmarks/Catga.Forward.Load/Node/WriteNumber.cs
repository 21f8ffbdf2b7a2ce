using Catga.Store;

namespace Catga.Forward.Load.Node;

/// <summary>A command that writes to the replicated store.</summary>
internal sealed record WriteNumber(string Key, int Number) : ICommand<CommandResponse>;

[Cluster.ForwardToLeader]
[Transactional]
internal sealed class WriteNumberHandler(IStoreTransaction store) : IRequestHandler<WriteNumber, CommandResponse>
{
    public ValueTask<CatgaResult<CommandResponse>> HandleAsync(WriteNumber request, CancellationToken cancellationToken)
    {
        store.Put(request.Key, request.Number);
        return new(CatgaResult<CommandResponse>.Success(new CommandResponse(IsDone: true)));
    }
}
