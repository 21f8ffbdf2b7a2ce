using Catga.Cluster;

record ForwardedPlain : Command, ICommand<Receipt>;
record ForwardedWithId : Identified, ICommand<Receipt>;
record ForwardedNoResponse : Identified, ICommand;
record ForwardedErrorOr : Command, ICommand<ErrorOr<Receipt>>;
record ForwardedCarrying : Carrying, ICommand<Receipt>;

[ForwardToLeader]
class ForwardedHandler(StepRunner steps, Journal journal)
    : Handler<ForwardedPlain, ForwardedWithId, ForwardedNoResponse,
            ForwardedErrorOr, ForwardedCarrying>(steps, journal),
        IRequestHandler<ForwardedPlain, Receipt>,
        IRequestHandler<ForwardedWithId, Receipt>,
        IRequestHandler<ForwardedNoResponse, Unit>,
        IRequestHandler<ForwardedErrorOr, ErrorOr<Receipt>>,
        IRequestHandler<ForwardedCarrying, Receipt>;

record ForwardedDefaultPlain : Command, ICommand<Receipt>;
record ForwardedDefaultWithId : Identified, ICommand<Receipt>;
record ForwardedDefaultNoResponse : Identified, ICommand;
record ForwardedDefaultErrorOr : Command, ICommand<ErrorOr<Receipt>>;
record ForwardedDefaultCarrying : Carrying, ICommand<Receipt>;

[ForwardToLeader]
[PipelineBehavior(typeof(FirstBehavior<,>))]
class ForwardedDefaultHandler(StepRunner steps, Journal journal)
    : Handler<ForwardedDefaultPlain, ForwardedDefaultWithId, ForwardedDefaultNoResponse,
            ForwardedDefaultErrorOr, ForwardedDefaultCarrying>(steps, journal),
        IRequestHandler<ForwardedDefaultPlain, Receipt>,
        IRequestHandler<ForwardedDefaultWithId, Receipt>,
        IRequestHandler<ForwardedDefaultNoResponse, Unit>,
        IRequestHandler<ForwardedDefaultErrorOr, ErrorOr<Receipt>>,
        IRequestHandler<ForwardedDefaultCarrying, Receipt>;

record ForwardedOuterPlain : Command, ICommand<Receipt>;
record ForwardedOuterWithId : Identified, ICommand<Receipt>;
record ForwardedOuterNoResponse : Identified, ICommand;
record ForwardedOuterErrorOr : Command, ICommand<ErrorOr<Receipt>>;
record ForwardedOuterCarrying : Carrying, ICommand<Receipt>;

[ForwardToLeader]
[PipelineBehavior(typeof(FirstBehavior<,>), Order = BehaviorOrder.Transaction - 50)]
class ForwardedOuterHandler(StepRunner steps, Journal journal)
    : Handler<ForwardedOuterPlain, ForwardedOuterWithId, ForwardedOuterNoResponse,
            ForwardedOuterErrorOr, ForwardedOuterCarrying>(steps, journal),
        IRequestHandler<ForwardedOuterPlain, Receipt>,
        IRequestHandler<ForwardedOuterWithId, Receipt>,
        IRequestHandler<ForwardedOuterNoResponse, Unit>,
        IRequestHandler<ForwardedOuterErrorOr, ErrorOr<Receipt>>,
        IRequestHandler<ForwardedOuterCarrying, Receipt>;
