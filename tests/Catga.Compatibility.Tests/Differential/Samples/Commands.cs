// Catga plans a pipeline for each command type, so each combination of pipeline and kind has its own type.
static class Commands
{
    public static Command Create(CommandPlan plan, Guid id) => ((plan.Pipeline, plan.IsForwarded) switch
    {
        (Pipeline.None, false) => BareHandler.Create(id),
        (Pipeline.Default, false) => DefaultHandler.Create(id),
        (Pipeline.AroundOutbox, false) => AroundOutboxHandler.Create(id),
        (Pipeline.BeforeInbox, false) => BeforeInboxHandler.Create(id),
        (Pipeline.BeforeTransaction, false) => BeforeTransactionHandler.Create(id),
        (Pipeline.None, true) => ForwardedHandler.Create(id),
        (Pipeline.Default, true) => ForwardedDefaultHandler.Create(id),
        (Pipeline.BeforeTransaction, true) => ForwardedOuterHandler.Create(id),
        _ => throw new NotSupportedException($"No forwarded command has the pipeline {plan.Pipeline}."),
    })[plan.Entity == CarriedEntity.None ? (int)plan.Kind : ^1];
}

abstract record Command
{
    /// <summary>The number of the sending step, so that only a repeated command equals an earlier one.</summary>
    public int Number { get; set; }
}

abstract record Identified : Command, IIdentified
{
    public Guid MessageId { get; init; }
}

abstract class Handler<TPlain, TWithId, TNoResponse, TErrorOr, TCarrying>(StepRunner steps, Journal journal)
    where TPlain : Command, ICommand<Receipt>, new()
    where TWithId : Identified, ICommand<Receipt>, new()
    where TNoResponse : Identified, ICommand, new()
    where TErrorOr : Command, ICommand<ErrorOr<Receipt>>, new()
    where TCarrying : Carrying, ICommand<Receipt>, new()
{
    /// <summary>Creates one command for each <see cref="CommandKind"/>, and then one for an entity.</summary>
    public static Command[] Create(Guid id) =>
    [
        new TPlain(), new TWithId { MessageId = id }, new TNoResponse { MessageId = id }, new TErrorOr(),
        new TCarrying(),
    ];

    public ValueTask<CatgaResult<Receipt>> HandleAsync(TPlain command, CancellationToken cancellationToken) =>
        Attempts.RunAsync<Receipt>(command, steps, journal, cancellationToken);

    public ValueTask<CatgaResult<Receipt>> HandleAsync(TWithId command, CancellationToken cancellationToken) =>
        Attempts.RunAsync<Receipt>(command, steps, journal, cancellationToken);

    public ValueTask<CatgaResult<Unit>> HandleAsync(TNoResponse command, CancellationToken cancellationToken) =>
        Attempts.RunAsync<Unit>(command, steps, journal, cancellationToken);

    public ValueTask<CatgaResult<ErrorOr<Receipt>>> HandleAsync(
        TErrorOr command, CancellationToken cancellationToken) =>
        Attempts.RunAsync<ErrorOr<Receipt>>(command, steps, journal, cancellationToken);

    public ValueTask<CatgaResult<Receipt>> HandleAsync(TCarrying command, CancellationToken cancellationToken) =>
        Attempts.RunAsync<Receipt>(command, steps, journal, cancellationToken);
}
