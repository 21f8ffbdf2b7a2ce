// One handler returns the application's own result, and another one counts failed logins in its transaction.
// Uses: Ledger
string refusal = (await Assert.ThrowsAsync<InvalidOperationException>(() => Ledger.StartAsync(NewSqlite(), services => services.AddScoped<Logins>()))).Message;

Assert.Matches(@"CATGA7111: [^\n]*Withdraw \(Outcome\)", refusal);
Assert.Matches(@"CATGA7411: [^\n]*LoginHandler", refusal);
Assert.DoesNotContain("DeleteChatMessage", refusal);

record Outcome(bool IsSuccess, string? Error);

record Withdraw : ICommand<Outcome>;

record LogIn : ICommand;

record DeleteChatMessage(Guid MessageId) : ICommand;

class Logins
{
    public Task<bool> PasswordSignInAsync() => Task.FromResult(false);
}

class Handlers : IRequestHandler<Withdraw, Outcome>, IRequestHandler<DeleteChatMessage>
{
    public ValueTask<CatgaResult<Outcome>> HandleAsync(Withdraw request, CancellationToken cancellationToken) => new(new Outcome(false, "low"));

    public ValueTask<CatgaResult<Unit>> HandleAsync(DeleteChatMessage request, CancellationToken cancellationToken) => new(Unit.Value);
}

class LoginHandler(Logins logins) : IRequestHandler<LogIn>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(LogIn request, CancellationToken cancellationToken) =>
        await logins.PasswordSignInAsync() ? Unit.Value : CatgaError.Invalid("The password is wrong.");
}
