// Catga plans a pipeline for each command type, so each combination of Pipeline and CommandKind has its own type.
static class Commands
{
    public static object Create(CommandPlan plan, Guid id) => (plan.Pipeline switch
    {
        Pipeline.None => BareHandler.Create(id),
        Pipeline.Default => DefaultHandler.Create(id),
        Pipeline.AroundOutbox => AroundOutboxHandler.Create(id),
        Pipeline.BeforeInbox => BeforeInboxHandler.Create(id),
        _ => BeforeTransactionHandler.Create(id),
    })[(int)plan.Kind];
}

abstract record Identified : IIdentified
{
    public Guid MessageId { get; init; }
}

abstract class Handler<TPlain, TWithId, TNoResponse, TErrorOr>(StepRunner steps, Journal journal)
    where TPlain : ICommand<Receipt>, new()
    where TWithId : Identified, ICommand<Receipt>, new()
    where TNoResponse : Identified, ICommand, new()
    where TErrorOr : ICommand<ErrorOr<Receipt>>, new()
{
    /// <summary>Creates one command of each kind, in the order of <see cref="CommandKind"/>.</summary>
    public static object[] Create(Guid id) =>
        [new TPlain(), new TWithId { MessageId = id }, new TNoResponse { MessageId = id }, new TErrorOr()];

    public ValueTask<CatgaResult<Receipt>> HandleAsync(TPlain command, CancellationToken cancellationToken) =>
        Attempts.RunAsync<Receipt>(steps, journal, cancellationToken);

    public ValueTask<CatgaResult<Receipt>> HandleAsync(TWithId command, CancellationToken cancellationToken) =>
        Attempts.RunAsync<Receipt>(steps, journal, cancellationToken);

    public ValueTask<CatgaResult<Unit>> HandleAsync(TNoResponse command, CancellationToken cancellationToken) =>
        Attempts.RunAsync<Unit>(steps, journal, cancellationToken);

    public ValueTask<CatgaResult<ErrorOr<Receipt>>> HandleAsync(
        TErrorOr command, CancellationToken cancellationToken) =>
        Attempts.RunAsync<ErrorOr<Receipt>>(steps, journal, cancellationToken);
}

record BarePlain : ICommand<Receipt>;
record BareWithId : Identified, ICommand<Receipt>;
record BareNoResponse : Identified, ICommand;
record BareErrorOr : ICommand<ErrorOr<Receipt>>;

class BareHandler(StepRunner steps, Journal journal)
    : Handler<BarePlain, BareWithId, BareNoResponse, BareErrorOr>(steps, journal),
        IRequestHandler<BarePlain, Receipt>,
        IRequestHandler<BareWithId, Receipt>,
        IRequestHandler<BareNoResponse, Unit>,
        IRequestHandler<BareErrorOr, ErrorOr<Receipt>>;

record DefaultPlain : ICommand<Receipt>;
record DefaultWithId : Identified, ICommand<Receipt>;
record DefaultNoResponse : Identified, ICommand;
record DefaultErrorOr : ICommand<ErrorOr<Receipt>>;

[PipelineBehavior(typeof(FirstBehavior<,>))]
class DefaultHandler(StepRunner steps, Journal journal)
    : Handler<DefaultPlain, DefaultWithId, DefaultNoResponse, DefaultErrorOr>(steps, journal),
        IRequestHandler<DefaultPlain, Receipt>,
        IRequestHandler<DefaultWithId, Receipt>,
        IRequestHandler<DefaultNoResponse, Unit>,
        IRequestHandler<DefaultErrorOr, ErrorOr<Receipt>>;

record AroundOutboxPlain : ICommand<Receipt>;
record AroundOutboxWithId : Identified, ICommand<Receipt>;
record AroundOutboxNoResponse : Identified, ICommand;
record AroundOutboxErrorOr : ICommand<ErrorOr<Receipt>>;

[PipelineBehavior(typeof(FirstBehavior<,>), Order = BehaviorOrder.Outbox - 100)]
[PipelineBehavior(typeof(SecondBehavior<,>))]
class AroundOutboxHandler(StepRunner steps, Journal journal)
    : Handler<AroundOutboxPlain, AroundOutboxWithId, AroundOutboxNoResponse, AroundOutboxErrorOr>(steps, journal),
        IRequestHandler<AroundOutboxPlain, Receipt>,
        IRequestHandler<AroundOutboxWithId, Receipt>,
        IRequestHandler<AroundOutboxNoResponse, Unit>,
        IRequestHandler<AroundOutboxErrorOr, ErrorOr<Receipt>>;

record BeforeInboxPlain : ICommand<Receipt>;
record BeforeInboxWithId : Identified, ICommand<Receipt>;
record BeforeInboxNoResponse : Identified, ICommand;
record BeforeInboxErrorOr : ICommand<ErrorOr<Receipt>>;

[PipelineBehavior(typeof(FirstBehavior<,>), Order = BehaviorOrder.Inbox - 100)]
class BeforeInboxHandler(StepRunner steps, Journal journal)
    : Handler<BeforeInboxPlain, BeforeInboxWithId, BeforeInboxNoResponse, BeforeInboxErrorOr>(steps, journal),
        IRequestHandler<BeforeInboxPlain, Receipt>,
        IRequestHandler<BeforeInboxWithId, Receipt>,
        IRequestHandler<BeforeInboxNoResponse, Unit>,
        IRequestHandler<BeforeInboxErrorOr, ErrorOr<Receipt>>;

record BeforeTransactionPlain : ICommand<Receipt>;
record BeforeTransactionWithId : Identified, ICommand<Receipt>;
record BeforeTransactionNoResponse : Identified, ICommand;
record BeforeTransactionErrorOr : ICommand<ErrorOr<Receipt>>;

[PipelineBehavior(typeof(FirstBehavior<,>), Order = BehaviorOrder.Transaction - 50)]
class BeforeTransactionHandler(StepRunner steps, Journal journal)
    : Handler<BeforeTransactionPlain, BeforeTransactionWithId, BeforeTransactionNoResponse, BeforeTransactionErrorOr>(
        steps, journal),
        IRequestHandler<BeforeTransactionPlain, Receipt>,
        IRequestHandler<BeforeTransactionWithId, Receipt>,
        IRequestHandler<BeforeTransactionNoResponse, Unit>,
        IRequestHandler<BeforeTransactionErrorOr, ErrorOr<Receipt>>;
