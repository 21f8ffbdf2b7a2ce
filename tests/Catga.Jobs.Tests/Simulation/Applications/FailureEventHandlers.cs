using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Applications;

internal interface IPayment : ICommand
{
    int Number { get; }
}

[MessageName("charge")]
internal sealed record Charge(int Number) : IPayment;

[MessageName("transfer")]
internal sealed record Transfer(int Number) : IPayment;

/// <summary>The commands that have failure events, and the handlers of these events.</summary>
internal static class FailureEventHandlers
{
    internal const string Refund = "Refund";
    internal const string Refusal = "The card is blocked.";

    /// <summary>Only the worker has this handler, so other processes know it only from its stored registration.</summary>
    internal const string Alert = "Alert";

    internal static readonly string[] Handlers = [Refund, Alert];

    /// <summary>The handlers of stop events. Only the worker has the second one.</summary>
    internal static readonly string[] StopHandlers = [Void, Audit];

    private const string Void = "Void";
    private const string Audit = "Audit";
    private const int Attempts = 2;

    internal static IServiceCollection AddPayments(this IServiceCollection services, Release release) => services
        .Add<Charge, ChargeHandler>(release)
        .Add<Transfer, TransferHandler>(release);

    internal static ICommand Create(TrackedFailureEventCommand payment) =>
        payment.Kind == PaymentKind.Charge ? new Charge(payment.Number) : new Transfer(payment.Number);

    private static IServiceCollection Add<TCommand, THandler>(this IServiceCollection services, Release release)
        where TCommand : IPayment
        where THandler : class, IRequestHandler<TCommand, Unit>
    {
        if (release.IsWorker)
        {
            services.AddNotificationHandler<RunFailed<TCommand>, AlertHandler<TCommand>>()
                .AddNotificationHandler<RunStopped<TCommand>, AuditHandler<TCommand>>();
        }

        services.AddNotificationHandler<RunStopped<TCommand>, VoidHandler<TCommand>>();
        return services.AddCommand<TCommand, THandler>().AddNotificationHandler<RunFailed<TCommand>, RefundHandler<TCommand>>();
    }

    [Background(MaxAttempts = Attempts, FirstPauseSeconds = 1)]
    private sealed class ChargeHandler(SimulatedProcess replica, IEffects effects) : PaymentHandler<Charge>(replica, effects);

    [Background(MaxAttempts = Attempts, FirstPauseSeconds = 1, AllowsRetryAfterFailureEvent = true)]
    private sealed class TransferHandler(SimulatedProcess replica, IEffects effects) : PaymentHandler<Transfer>(replica, effects);

    private abstract class PaymentHandler<TCommand>(SimulatedProcess replica, IEffects effects) : IRequestHandler<TCommand>
        where TCommand : IPayment
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(TCommand request, CancellationToken cancellationToken)
        {
            SimulationContext world = replica.World;
            (TrackedFailureEventCommand payment, long began) = (world.Payments[request.Number], world.Moment());
            world.Note($"{replica} begins {payment}");
            payment.Attempts.Enqueue(replica);
            Fault? fault = payment.Attempts.Count <= payment.Failures ? payment.Fault : null;
            if (fault == Fault.Crash)
                replica.End($"is killed by {payment}");

            await replica.WaitAsync(world.UpTo(world.Choose(0.2, 2)), world.Chance(0.5) ? cancellationToken : default);
            effects.Add(new(nameof(TrackedFailureEventCommand), payment.Number, began, world.Moment()));
            return fault switch
            {
                null => Unit.Value,
                Fault.PermanentError => CatgaError.Permanent(Refusal),
                _ => throw new SimulatedHandlerException(),
            };
        }
    }

    [HandlerName(Refund)]
    [Background(FirstPauseSeconds = 1)]
    private sealed class RefundHandler<TCommand>(SimulatedProcess replica, IEffects effects, CurrentRun run)
        : FailureHandler<TCommand>(replica, effects, run, Refund)
        where TCommand : IPayment;

    [HandlerName(Alert)]
    [Background(Queue = "reports", FirstPauseSeconds = 1)]
    private sealed class AlertHandler<TCommand>(SimulatedProcess replica, IEffects effects, CurrentRun run)
        : FailureHandler<TCommand>(replica, effects, run, Alert)
        where TCommand : IPayment;

    [HandlerName(Void)]
    [Background(FirstPauseSeconds = 1)]
    private sealed class VoidHandler<TCommand>(SimulatedProcess replica, IEffects effects) : StopHandler<TCommand>(replica, effects, Void)
        where TCommand : IPayment;

    [HandlerName(Audit)]
    [Background(Queue = "reports", FirstPauseSeconds = 1)]
    private sealed class AuditHandler<TCommand>(SimulatedProcess replica, IEffects effects) : StopHandler<TCommand>(replica, effects, Audit)
        where TCommand : IPayment;

    private abstract class StopHandler<TCommand>(SimulatedProcess replica, IEffects effects, string name) : INotificationHandler<RunStopped<TCommand>>
        where TCommand : IPayment
    {
        public async ValueTask HandleAsync(RunStopped<TCommand> notification, CancellationToken cancellationToken)
        {
            SimulationContext world = replica.World;
            (TrackedFailureEventCommand payment, long began) = (world.Payments[notification.Command.Number], world.Moment());
            world.Note($"{replica} begins {name} of {payment}");
            await replica.WaitAsync(world.UpTo(world.Choose(0.2, 2)), world.Chance(0.5) ? cancellationToken : default);
            effects.Add(new(name, payment.Number, began, world.Moment()));
        }
    }

    private abstract class FailureHandler<TCommand>(SimulatedProcess replica, IEffects effects, CurrentRun run, string name)
        : INotificationHandler<RunFailed<TCommand>>
        where TCommand : IPayment
    {
        public async ValueTask HandleAsync(RunFailed<TCommand> notification, CancellationToken cancellationToken)
        {
            SimulationContext world = replica.World;
            (TrackedFailureEventCommand payment, long began) = (world.Payments[notification.Command.Number], world.Moment());
            world.Note($"{replica} begins {name} of {payment}");
            payment.Events.Enqueue((notification.RunId, notification.Attempts, notification.Error));
            await replica.WaitAsync(world.UpTo(world.Choose(0.2, 2)), world.Chance(0.5) ? cancellationToken : default);
            effects.Add(new(name, payment.Number, began, world.Moment()));
            if (run.Attempt == 1 && world.Chance(0.15))
                throw new SimulatedHandlerException();
        }
    }
}
