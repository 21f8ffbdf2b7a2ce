using System.ComponentModel.DataAnnotations;
using Catga;
using Catga.Behaviors;
using Catga.Cluster;
using Catga.Inbox;
using Catga.Store;
using ErrorOr;

namespace ClusterNode;

/// <summary>Adds an amount to the balance, and returns the new balance. The amount 13 is refused.</summary>
[RecognizeResultType]
internal sealed record Deposit(Guid MessageId, [Range(1, 100)] int Amount) : ICommand<ErrorOr<int>>, IIdentified;

internal sealed class Account
{
    public int Balance;
}

[Validated]
[ForwardToLeader]
[Transactional]
[HandledOnce]
internal sealed class DepositHandler(IStoreTransaction store) : IRequestHandler<Deposit, ErrorOr<int>>
{
    public ValueTask<CatgaResult<ErrorOr<int>>> HandleAsync(Deposit request, CancellationToken cancellationToken)
    {
        Account account = store.Get<Account>("account") ?? new();
        account.Balance += request.Amount;
        store.Put("account", account);
        return new(request.Amount == 13 ? (ErrorOr<int>)Error.Conflict() : (ErrorOr<int>)account.Balance);
    }
}
