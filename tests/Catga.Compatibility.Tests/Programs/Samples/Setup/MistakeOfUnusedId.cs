// The start names a command whose id the inbox does not see.
// Uses: Logins
await StartAsync<Office>(CreateBuilder().WithDatabase().Build());
Assert.Equal(1, Logged("Warning", "again: Buy.", "IIdentified"));

record Buy(Guid MessageId) : ICommand<Guid>;

record DeleteChatMessage(Guid MessageId) : ICommand<Guid>;

class BuyHandler : Tickets<Buy>;

[NotHandledOnce]
class DeleteHandler : Tickets<DeleteChatMessage>;
