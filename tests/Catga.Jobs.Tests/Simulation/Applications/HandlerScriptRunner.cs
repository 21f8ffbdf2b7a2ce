using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Applications;

/// <summary>Runs the steps of an assignment in a handler's transaction.</summary>
internal sealed class HandlerScriptRunner(SimulatedProcess replica, IEffects effects)
{
    /// <summary>The logical time at which the last handler started. It identifies the attempt.</summary>
    internal long Began { get; private set; }

    internal static TrackedWorkItem? Begin(SimulatedProcess replica, string handler, int number)
    {
        TrackedWorkItem? work = replica.World.Assignments.GetValueOrDefault(number);
        replica.World.Note($"{replica} begins {handler} {number}");
        work?.Attempts.Enqueue(replica);
        return work;
    }

    internal async ValueTask<CatgaResult<Unit>> RunAsync(string handler, int number, CancellationToken cancellationToken)
    {
        SimulationContext world = replica.World;
        (long began, TrackedWorkItem? work) = (world.Moment(), Begin(replica, handler, number));
        (replica.Handlers[began], Began) = (handler, began);
        try
        {
            world.Require(
                replica.Handlers.Values.Count(name => name == nameof(Limited)) <= SimulatedApplication.PerReplica,
                "A replica has more runs of a queue than its limit.");
            world.Require(
                replica.Release.IsWorker
                || replica.Handlers.Values.Count(name => !VersionedEventHandlers.Of(replica.Release).Contains(name)) <= SimulatedApplication.MaxConcurrency,
                "A replica has more runs than its limit for all queues.");
            if (work?.KillsProcess == true && handler is nameof(PlainCommand) or "Invoice")
                replica.End($"is killed by {work}");

            // Half of the handlers ignore their token, so only a fence stops them from committing.
            await replica.WaitAsync(work?.Duration ?? world.UpTo(5), world.Chance(0.5) ? cancellationToken : default);
            if (work?.Attempts.Count <= work?.Failures)
                throw new SimulatedHandlerException();

            effects.Add(new(handler, number, began, world.Moment()));
            world.Note($"{replica} returns from {handler} {number}");
            return Unit.Value;
        }
        finally
        {
            replica.Handlers.TryRemove(began, out _);
        }
    }
}
