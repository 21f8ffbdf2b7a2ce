// A handler returns the application's own result.
// Uses: Ledger
string refusal = (await Assert.ThrowsAsync<InvalidOperationException>(() => Ledger.StartAsync(NewSqlite()))).Message;

Assert.Matches(@"CATGA7111: [^\n]*Withdraw \(Outcome\)", refusal);
Assert.DoesNotContain("DeleteChatMessage", refusal);

record Outcome(bool IsSuccess, string? Error);

record Withdraw : ICommand<Outcome>;

record DeleteChatMessage(Guid MessageId) : ICommand;

class Handlers : IRequestHandler<Withdraw, Outcome>, IRequestHandler<DeleteChatMessage>
{
    public ValueTask<CatgaResult<Outcome>> HandleAsync(Withdraw request, CancellationToken cancellationToken) => new(new Outcome(false, "low"));

    public ValueTask<CatgaResult<Unit>> HandleAsync(DeleteChatMessage request, CancellationToken cancellationToken) => new(Unit.Value);
}
