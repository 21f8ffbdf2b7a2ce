record BarePlain : Command, ICommand<Receipt>;
record BareWithId : Identified, ICommand<Receipt>;
record BareNoResponse : Identified, ICommand;
record BareErrorOr : Command, ICommand<ErrorOr<Receipt>>;
record BareCarrying : Carrying, ICommand<Receipt>;

class BareHandler(StepRunner steps, Journal journal)
    : Handler<BarePlain, BareWithId, BareNoResponse, BareErrorOr, BareCarrying>(steps, journal),
        IRequestHandler<BarePlain, Receipt>,
        IRequestHandler<BareWithId, Receipt>,
        IRequestHandler<BareNoResponse, Unit>,
        IRequestHandler<BareErrorOr, ErrorOr<Receipt>>,
        IRequestHandler<BareCarrying, Receipt>;

record DefaultPlain : Command, ICommand<Receipt>;
record DefaultWithId : Identified, ICommand<Receipt>;
record DefaultNoResponse : Identified, ICommand;
record DefaultErrorOr : Command, ICommand<ErrorOr<Receipt>>;
record DefaultCarrying : Carrying, ICommand<Receipt>;

[PipelineBehavior(typeof(FirstBehavior<,>))]
class DefaultHandler(StepRunner steps, Journal journal)
    : Handler<DefaultPlain, DefaultWithId, DefaultNoResponse, DefaultErrorOr, DefaultCarrying>(steps, journal),
        IRequestHandler<DefaultPlain, Receipt>,
        IRequestHandler<DefaultWithId, Receipt>,
        IRequestHandler<DefaultNoResponse, Unit>,
        IRequestHandler<DefaultErrorOr, ErrorOr<Receipt>>,
        IRequestHandler<DefaultCarrying, Receipt>;

record AroundOutboxPlain : Command, ICommand<Receipt>;
record AroundOutboxWithId : Identified, ICommand<Receipt>;
record AroundOutboxNoResponse : Identified, ICommand;
record AroundOutboxErrorOr : Command, ICommand<ErrorOr<Receipt>>;
record AroundOutboxCarrying : Carrying, ICommand<Receipt>;

[PipelineBehavior(typeof(FirstBehavior<,>), Order = BehaviorOrder.Outbox - 100)]
[PipelineBehavior(typeof(SecondBehavior<,>))]
class AroundOutboxHandler(StepRunner steps, Journal journal)
    : Handler<AroundOutboxPlain, AroundOutboxWithId, AroundOutboxNoResponse,
            AroundOutboxErrorOr, AroundOutboxCarrying>(steps, journal),
        IRequestHandler<AroundOutboxPlain, Receipt>,
        IRequestHandler<AroundOutboxWithId, Receipt>,
        IRequestHandler<AroundOutboxNoResponse, Unit>,
        IRequestHandler<AroundOutboxErrorOr, ErrorOr<Receipt>>,
        IRequestHandler<AroundOutboxCarrying, Receipt>;

record BeforeInboxPlain : Command, ICommand<Receipt>;
record BeforeInboxWithId : Identified, ICommand<Receipt>;
record BeforeInboxNoResponse : Identified, ICommand;
record BeforeInboxErrorOr : Command, ICommand<ErrorOr<Receipt>>;
record BeforeInboxCarrying : Carrying, ICommand<Receipt>;

[PipelineBehavior(typeof(FirstBehavior<,>), Order = BehaviorOrder.Inbox - 100)]
class BeforeInboxHandler(StepRunner steps, Journal journal)
    : Handler<BeforeInboxPlain, BeforeInboxWithId, BeforeInboxNoResponse,
            BeforeInboxErrorOr, BeforeInboxCarrying>(steps, journal),
        IRequestHandler<BeforeInboxPlain, Receipt>,
        IRequestHandler<BeforeInboxWithId, Receipt>,
        IRequestHandler<BeforeInboxNoResponse, Unit>,
        IRequestHandler<BeforeInboxErrorOr, ErrorOr<Receipt>>,
        IRequestHandler<BeforeInboxCarrying, Receipt>;

record BeforeTransactionPlain : Command, ICommand<Receipt>;
record BeforeTransactionWithId : Identified, ICommand<Receipt>;
record BeforeTransactionNoResponse : Identified, ICommand;
record BeforeTransactionErrorOr : Command, ICommand<ErrorOr<Receipt>>;
record BeforeTransactionCarrying : Carrying, ICommand<Receipt>;

[PipelineBehavior(typeof(FirstBehavior<,>), Order = BehaviorOrder.Transaction - 50)]
class BeforeTransactionHandler(StepRunner steps, Journal journal)
    : Handler<BeforeTransactionPlain, BeforeTransactionWithId, BeforeTransactionNoResponse,
            BeforeTransactionErrorOr, BeforeTransactionCarrying>(steps, journal),
        IRequestHandler<BeforeTransactionPlain, Receipt>,
        IRequestHandler<BeforeTransactionWithId, Receipt>,
        IRequestHandler<BeforeTransactionNoResponse, Unit>,
        IRequestHandler<BeforeTransactionErrorOr, ErrorOr<Receipt>>,
        IRequestHandler<BeforeTransactionCarrying, Receipt>;
