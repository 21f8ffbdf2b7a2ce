using System.ComponentModel.DataAnnotations;
using ErrorOr;
using Microsoft.AspNetCore.Authorization;

namespace Catga.Jobs.Tests.Commands.Applications;

/// <summary>The base of all deposit commands, which differ in the attributes and behaviors of their handlers.</summary>
internal abstract record Deposit : IIdentified
{
    public Guid MessageId { get; init; }

    public string Account { get; init; } = "";

    [Range(1, 1_000)]
    public int Amount { get; init; }

    [FromUserClaim]
    public string? User { get; init; }

    internal static Deposit Create(DepositKind kind, bool isForOwner) => kind switch
    {
        DepositKind.Plain => isForOwner ? new PlainOwnerDeposit() : new PlainDeposit(),
        DepositKind.HandledOnce => isForOwner ? new OnceOwnerDeposit() : new OnceDeposit(),
        DepositKind.ResultType => isForOwner ? new ErrorOrOwnerDeposit() : new ErrorOrDeposit(),
        DepositKind.Retry => isForOwner ? new RetryOwnerDeposit() : new RetryDeposit(),
        _ => isForOwner ? new TimeoutOwnerDeposit() : new TimeoutDeposit(),
    };
}

/// <summary>The behaviors and attributes that a deposit's handler has in addition to its transaction.</summary>
internal enum DepositKind
{
    /// <summary>Nothing: neither the inbox nor <c>[Background]</c>.</summary>
    Plain,

    /// <summary>The inbox and <c>[Authorize]</c>.</summary>
    HandledOnce,

    ResultType,

    Retry,

    Timeout,
}

[FromBus]
[MessageName("bank.plain")]
internal sealed record PlainDeposit : Deposit, ICommand<int>;

[FromBus]
[MessageName("bank.once")]
[Authorize(Roles = TestCallerIdentity.Customer)]
internal sealed record OnceDeposit : Deposit, ICommand<int>;

[FromBus]
[MessageName("bank.error_or")]
[RecognizeResultType]
internal sealed record ErrorOrDeposit : Deposit, ICommand<ErrorOr<int>>;

[FromBus]
[MessageName("bank.retry")]
internal sealed record RetryDeposit : Deposit, ICommand<int>;

[FromBus]
[MessageName("bank.timeout")]
internal sealed record TimeoutDeposit : Deposit, ICommand<int>;

[MessageName("bank.owner.plain")]
internal sealed record PlainOwnerDeposit : Deposit, ICommand<int>;

[MessageName("bank.owner.once")]
[Authorize(Roles = TestCallerIdentity.Customer)]
internal sealed record OnceOwnerDeposit : Deposit, ICommand<int>;

[MessageName("bank.owner.error_or")]
[RecognizeResultType]
internal sealed record ErrorOrOwnerDeposit : Deposit, ICommand<ErrorOr<int>>;

[MessageName("bank.owner.retry")]
internal sealed record RetryOwnerDeposit : Deposit, ICommand<int>;

[MessageName("bank.owner.timeout")]
internal sealed record TimeoutOwnerDeposit : Deposit, ICommand<int>;

[FromBus]
[MessageName("bank.deposited")]
[Authorize(Roles = TestCallerIdentity.Customer)]
internal sealed record Deposited(string Account, [property: Range(1, 1_000)] int Amount, string? User) : INotification;

/// <summary>The event whose handler has <c>[Background]</c>.</summary>
[FromBus]
[MessageName("bank.deposited_later")]
[Authorize(Roles = TestCallerIdentity.Customer)]
internal sealed record DepositedLater(string Account, [property: Range(1, 1_000)] int Amount, string? User)
    : INotification;

/// <summary>Puts an event into the outbox, and returns its ID.</summary>
internal sealed record Announce(string Account, int Amount, string? User, bool IsLater) : ICommand<Guid>;
