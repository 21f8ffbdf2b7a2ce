using System.Diagnostics;
using Catga.Behaviors;
using Catga.Cluster;
using Catga.Store;
using ErrorOr;
using Microsoft.AspNetCore.Http;

namespace Catga.Jobs.Tests.Commands.Applications;

/// <summary>Saves a deposit in the application's store, and then runs the script that the test set for the account.</summary>
internal sealed class Teller(
    Accounts accounts,
    Tenant tenant,
    CommandScope commands,
    IHttpContextAccessor http,
    BankContext? database = null,
    IStoreTransaction? store = null)
{
    internal Task<CatgaError?> BookAsync(string account, int amount, string? user, CancellationToken cancellationToken)
    {
        database?.Add(new Booking { Account = account, Amount = amount });
        store?.Put($"bookings/{account}/{Guid.NewGuid()}", amount);
        Call call = new(
            http.HttpContext?.User.Identity?.Name,
            user,
            tenant.Name,
            commands.Headers.GetValueOrDefault(Tenant.Header),
            Activity.Current?.TraceId);
        return accounts[account].RunAsync(call, cancellationToken);
    }
}

internal abstract class DepositHandler<TCommand, TResponse>(Teller teller) : IRequestHandler<TCommand, TResponse>
    where TCommand : Deposit, ICommand<TResponse>
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync(TCommand request, CancellationToken cancellationToken)
    {
        CatgaError? error = await teller.BookAsync(request.Account, request.Amount, request.User, cancellationToken);
        if (typeof(TResponse) == typeof(int))
            return error is null ? (TResponse)(object)request.Amount : error;

        ErrorOr<int> response = error is null ? request.Amount : Error.NotFound("bank.no_account", error.Message);
        return (TResponse)(object)response;
    }
}

[NotHandledOnce]
internal sealed class PlainHandler<TCommand, TResponse>(Teller teller) : DepositHandler<TCommand, TResponse>(teller)
    where TCommand : Deposit, ICommand<TResponse>;

[Background(KeepsResult = true)]
internal sealed class KeepingHandler<TCommand, TResponse>(Teller teller) : DepositHandler<TCommand, TResponse>(teller)
    where TCommand : Deposit, ICommand<TResponse>;

/// <summary>The state that a node claims for an account.</summary>
internal sealed class Vault;

[ForwardToOwner<Vault>(nameof(Deposit.Account))]
internal sealed class OwnerHandler<TCommand, TResponse>(Teller teller) : DepositHandler<TCommand, TResponse>(teller)
    where TCommand : Deposit, ICommand<TResponse>;

[ForwardToOwner<Vault>(nameof(Deposit.Account))]
[NotHandledOnce]
internal sealed class PlainOwnerHandler<TCommand, TResponse>(Teller teller) : DepositHandler<TCommand, TResponse>(teller)
    where TCommand : Deposit, ICommand<TResponse>;

/// <summary>With the replicated store, an owner writes by sending another command with the same ID.</summary>
[ForwardToOwner<Vault>(nameof(Deposit.Account))]
[NotTransactional]
[NotHandledOnce]
internal sealed class StoreOwnerHandler<TCommand, TWrite, TResponse>(ISender sender) : IRequestHandler<TCommand, TResponse>
    where TCommand : Deposit, ICommand<TResponse>
    where TWrite : Deposit, ICommand<TResponse>, new()
{
    public ValueTask<CatgaResult<TResponse>> HandleAsync(TCommand request, CancellationToken cancellationToken) =>
        sender.SendAsync<TResponse>(
            new TWrite { MessageId = request.MessageId, Account = request.Account, Amount = request.Amount, User = request.User },
            cancellationToken);
}

internal sealed class AnnounceHandler(IOutbox outbox) : IRequestHandler<Announce, Guid>
{
    public ValueTask<CatgaResult<Guid>> HandleAsync(Announce request, CancellationToken cancellationToken) =>
        new(outbox.Enqueue(request.IsLater
            ? new DepositedLater(request.Account, request.Amount, request.User)
            : new Deposited(request.Account, request.Amount, request.User)));
}

internal abstract class EventBooks(Teller teller) : INotificationHandler<Deposited>, INotificationHandler<DepositedLater>
{
    public ValueTask HandleAsync(Deposited notification, CancellationToken cancellationToken) =>
        BookAsync(notification.Account, notification.Amount, notification.User, cancellationToken);

    public ValueTask HandleAsync(DepositedLater notification, CancellationToken cancellationToken) =>
        BookAsync(notification.Account, notification.Amount, notification.User, cancellationToken);

    private async ValueTask BookAsync(string account, int amount, string? user, CancellationToken cancellationToken)
    {
        if (await teller.BookAsync(account, amount, user, cancellationToken) is { } error)
            throw new CatgaException(error);
    }
}

[Transactional]
[HandlerName("books")]
internal sealed class Books(Teller teller) : EventBooks(teller);

[Transactional]
[Background]
internal sealed class LaterBooks(Teller teller) : EventBooks(teller);

[Transactional]
[ForwardToLeader]
[HandlerName("books")]
internal sealed class LeaderBooks(Teller teller) : EventBooks(teller);

[Transactional]
[ForwardToLeader]
[Background]
internal sealed class LaterLeaderBooks(Teller teller) : EventBooks(teller);

/// <summary>An authorization rule of the application that must apply to commands of every origin.</summary>
internal sealed class LimitBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
{
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        request is Deposit { Amount: > ScriptedTestAccount.Limit }
            ? new(CatgaError.Forbidden("The amount is over the limit."))
            : next.InvokeAsync(request, cancellationToken);
}

/// <summary><c>[Timeout]</c> with its own clock, so that a test can reach the timeout without disturbing the nodes.</summary>
internal sealed class ManualTimeoutBehavior<TRequest, TResponse>(Accounts accounts) : IPipelineBehavior<TRequest, TResponse>
    where TRequest : Deposit
{
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        new TimeoutBehavior<TRequest, TResponse>(clock: accounts[request.Account].TimeoutClock)
            .HandleAsync(request, next, cancellationToken);
}
