using Catga.Jobs.Tests.Simulation.Applications;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Scenarios;

/// <summary>Adds, stops, discards and retries the commands that have failure events.</summary>
internal sealed class FailureEventWorkloadGenerator(SimulationContext world, JobWorkloadGenerator callers)
{
    private readonly List<TrackedFailureEventCommand> _payments = [];

    /// <summary>Whether the first payment kills its process.</summary>
    internal required bool HasPoison { get; init; }

    internal void Act()
    {
        if (_payments.Count == 0 || world.Chance(0.4))
        {
            Add();
            return;
        }

        TrackedFailureEventCommand payment = world.Chance(0.6) && _payments.FindLast(each => each is { Kind: PaymentKind.Transfer, Failures: > 0 }) is { } transfer
            ? transfer
            : _payments[^1];
        if (payment.Fault != Fault.Crash && world.Chance(0.15))
            Ask(payment, Verb.Stop, "stop", async (_, jobs) => (await jobs.StopRunAsync(payment.Id)).Error);
        else if (payment.Fault != Fault.Crash && world.Chance(0.15))
            Ask(payment, Verb.Discard, "discard", async (_, jobs) => (await jobs.DiscardRunAsync(payment.Id)).Error);
        else
            Ask(payment, Verb.Retry, "retry", async (_, jobs) => (await jobs.RetryRunAsync(payment.Id)).Error);
    }

    private void Add()
    {
        bool kills = HasPoison && _payments.Count == 0;
        TrackedFailureEventCommand payment = new(world.NextNumber(), world.Choose(PaymentKind.Charge, PaymentKind.Transfer))
        {
            Failures = kills ? 3 : world.Choose(0, 1, 2, 3),
            Fault = kills ? Fault.Crash : world.Chance(0.4) ? Fault.PermanentError : Fault.Exception,
        };
        _payments.Add(world.Payments[payment.Number] = payment);
        ICommand command = FailureEventHandlers.Create(payment);
        string way = world.Choose("enqueue", "enqueue", "schedule", "set a timer for");
        Ask(payment, Verb.Add, way, async (scope, jobs) => way switch
        {
            "enqueue" => (await jobs.EnqueueAsync(command, payment.Id)).Error,
            "schedule" => (await jobs.SendAtAsync(command, callers.Soon(scope), payment.Id)).Error,
            _ => (await jobs.SetTimerAsync($"{payment}", "payment", command, callers.Soon(scope))).Error,
        });
    }

    private void Ask(TrackedFailureEventCommand payment, Verb verb, string what, Func<IServiceProvider, IJobScheduler, Task<CatgaError?>> ask)
    {
        if (callers.Ask(verb, $"{what} {payment}", ask) is { } call)
            payment.Calls.Enqueue(call);
    }
}
