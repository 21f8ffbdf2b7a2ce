using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Applications;

/// <summary>An event whose handler always fails, after a second.</summary>
[MessageName("hopeless")]
internal sealed record Hopeless : INotification;

/// <summary>An event whose handler succeeds. The flood scenario sends many of them with one key.</summary>
[MessageName("parcel")]
internal sealed record Parcel(int Number) : INotification;

/// <summary>A command that fails with an error text that the store rejects.</summary>
internal sealed record Unstorable : ICommand;

/// <summary>A command that succeeds.</summary>
internal sealed record Errand(int Number) : ICommand;

/// <summary>Enqueues events in a transaction.</summary>
internal sealed record Announce(IReadOnlyList<(INotification Event, string? Key)> Events) : ICommand;

/// <summary>Registers the handlers of the permanently failing work, and of the healthy work that runs alongside it.</summary>
internal static class PersistentFailureHandlers
{
    internal static IServiceCollection AddTroubles(this IServiceCollection services) => services
        .AddNotificationHandler<Hopeless, HopelessHandler>()
        .AddNotificationHandler<Parcel, ParcelHandler>()
        .AddRequestHandler<Unstorable, Unit, ErrandHandler>()
        .AddRequestHandler<Errand, Unit, ErrandHandler>()
        .AddRequestHandler<Announce, Unit, AnnounceHandler>()
        .AddPipelineBehavior<Announce, Unit, TransactionalBehavior<Announce, Unit>>(BehaviorOrder.Transaction)
        .AddPipelineBehavior<Announce, Unit, OutboxBehavior<Announce, Unit>>(BehaviorOrder.Outbox);

    private sealed class HopelessHandler(SimulatedProcess replica) : INotificationHandler<Hopeless>
    {
        public async ValueTask HandleAsync(Hopeless notification, CancellationToken cancellationToken)
        {
            await replica.WaitAsync(TimeSpan.FromSeconds(1), cancellationToken);
            throw new SimulatedHandlerException("The service is down.");
        }
    }

    private sealed class ParcelHandler(SimulatedProcess replica) : INotificationHandler<Parcel>
    {
        public async ValueTask HandleAsync(Parcel notification, CancellationToken cancellationToken)
        {
            await replica.WaitAsync(TimeSpan.FromMilliseconds(200), cancellationToken);
            replica.World.Done.Enqueue(notification.Number);
        }
    }

    private sealed class ErrandHandler(SimulatedProcess replica) : IRequestHandler<Unstorable>, IRequestHandler<Errand>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Unstorable request, CancellationToken cancellationToken) =>
            throw new InvalidOperationException(Memory.SimulatedDatabase.RefusedText);

        public ValueTask<CatgaResult<Unit>> HandleAsync(Errand request, CancellationToken cancellationToken)
        {
            replica.World.Done.Enqueue(request.Number);
            return new(Unit.Value);
        }
    }

    private sealed class AnnounceHandler(IOutbox outbox) : IRequestHandler<Announce>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Announce request, CancellationToken cancellationToken)
        {
            foreach ((INotification message, string? key) in request.Events)
                outbox.Enqueue(message, key: key);
            return new(Unit.Value);
        }
    }
}
