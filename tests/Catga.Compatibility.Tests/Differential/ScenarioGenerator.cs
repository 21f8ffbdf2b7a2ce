using System.Collections.Immutable;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Creates the scenario of a seed.</summary>
/// <remarks>
/// Each seed uses a random subset of the features. If every scenario used all of them, an early failure or a
/// cancellation would hide most interactions between the others.
/// </remarks>
internal sealed class ScenarioGenerator
{
    private const int MaxCommands = 9;
    private const int MaxDepth = 3;

    private static readonly StepKind[] BasicKinds =
        Array.FindAll(Enum.GetValues<StepKind>(), kind => kind <= StepKind.Send);

    private static readonly StepKind[] CallerKinds =
    [
        StepKind.Insert, StepKind.Update, StepKind.Update, StepKind.Delete, StepKind.RaiseEvent, StepKind.Save,
        StepKind.Query, StepKind.EnqueueJob,
    ];

    private static readonly StepKind[] BehaviorKinds =
        [StepKind.Insert, StepKind.Insert, StepKind.Update, StepKind.Save, StepKind.Query, StepKind.EnqueueJob];

    private static readonly Pipeline[] Pipelines =
        [Pipeline.Default, Pipeline.Default, Pipeline.AroundOutbox, Pipeline.BeforeInbox, Pipeline.BeforeTransaction];

    private readonly Random _random;
    private readonly StepKind[] _handlerKinds;
    private readonly CommandKind[] _commandKinds;
    private readonly double _failureRate;
    private readonly double _behaviorRate;
    private readonly double _nestingRate;
    private int _steps;
    private int _commands;

    private ScenarioGenerator(int seed)
    {
        // Consecutive seeds of Random produce correlated sequences, so the seed is scrambled first.
        uint mixed = unchecked((uint)seed * 2654435761);
        _random = new(unchecked((int)((mixed ^ (mixed >> 15)) * 2246822519 >> 1)));
        _handlerKinds = [StepKind.Insert, StepKind.Update, .. BasicKinds.Where(IsEnabled)];
        _commandKinds = [CommandKind.Plain, .. Enum.GetValues<CommandKind>().Where(_ => Chance(0.5))];
        _failureRate = Pick(0, 0.2, 0.5);
        _behaviorRate = Pick(0, 0.3, 0.8);
        _nestingRate = Pick(0.1, 0.3, 0.5);
    }

    internal static Scenario Create(int seed)
    {
        ScenarioGenerator generator = new(seed);
        return ScenarioExtender.Extend(generator.CreateScenario(), generator._random);
    }

    private bool IsEnabled(StepKind kind) => Chance(kind switch
    {
        StepKind.Send => 0,
        StepKind.Cancel or StepKind.CancelAndThrow or StepKind.Parse => 0.12,
        StepKind.Clear or StepKind.Delete or StepKind.ExecuteUpdate => 0.25,
        _ => 0.55,
    });

    private Scenario CreateScenario()
    {
        int callerSteps = Pick(0, 0, 2);
        List<Step> steps = [];
        for (int sends = Pick(1, 1, 2, 3); sends > 0; sends--)
            steps.AddRange([.. CreateSteps(CallerKinds, callerSteps), CreateSend(depth: 1)]);
        steps.AddRange(CreateSteps(CallerKinds, callerSteps));
        if (callerSteps > 0 && Chance(0.5))
            steps.Add(CreateStep(StepKind.Save));

        CallerTransaction transaction = Chance(0.7)
            ? CallerTransaction.None
            : Pick(CallerTransaction.Committed, CallerTransaction.Committed, CallerTransaction.RolledBack);
        return new(transaction, [.. steps]);
    }

    private Step CreateSend(int depth)
    {
        _commands++;
        int number = ++_steps;
        CommandKind kind = Pick(_commandKinds);
        Pipeline pipeline = Chance(_behaviorRate) ? Pick(Pipelines) : Pipeline.None;
        ImmutableArray<BehaviorPlan> behaviors = CreateBehaviors(pipeline);
        double failureRate = behaviors.IsEmpty ? _failureRate : 0.6;
        bool hasId = kind is CommandKind.WithId or CommandKind.WithIdAndNoResponse;
        CommandPlan command = new(kind, CreateHandlerSteps(depth))
        {
            Pipeline = pipeline,
            Behaviors = behaviors,
            FailingAttempts = Chance(failureRate) ? Pick(1, 1, 2, 3) : 0,
            Failure = kind == CommandKind.ReturnsErrorOr && Chance(0.8)
                ? Ending.ForeignError
                : Pick(Ending.Error, Ending.Exception),
            IsSentTwice = Chance(hasId ? 0.6 : 0.05),
            IsFailureIgnored = depth > 1 && Chance(0.5),
        };
        return new(number, StepKind.Send, Command: command);
    }

    private ImmutableArray<Step> CreateHandlerSteps(int depth)
    {
        List<Step> steps = [];
        for (int count = _random.Next(1, depth == 1 ? 7 : 4); count > 0; count--)
        {
            if (depth == MaxDepth || _commands >= MaxCommands || !Chance(_nestingRate / depth))
            {
                steps.Add(CreateStep(Pick(_handlerKinds)));
                continue;
            }

            for (int sends = Pick(1, 1, 2, 3); sends > 0; sends--)
                steps.Add(CreateSend(depth + 1));
        }

        return [.. steps];
    }

    private ImmutableArray<BehaviorPlan> CreateBehaviors(Pipeline pipeline)
    {
        // Only a behavior with the default order runs while the outbox of its command is open.
        StepKind[] withEvents = [.. BehaviorKinds, StepKind.EnqueueEvent, StepKind.RaiseEvent];
        return pipeline switch
        {
            Pipeline.None => [],
            Pipeline.Default => [CreateBehavior(withEvents)],
            Pipeline.AroundOutbox => [CreateBehavior(BehaviorKinds), CreateBehavior(withEvents)],
            _ => [CreateBehavior(BehaviorKinds)],
        };
    }

    private BehaviorPlan CreateBehavior(StepKind[] kinds)
    {
        BehaviorKind kind = Chance(0.75)
            ? Pick(BehaviorKind.Retry, BehaviorKind.Fallback)
            : Pick(BehaviorKind.PassThrough, BehaviorKind.PassThrough, BehaviorKind.ShortCircuit);
        ImmutableArray<Step> before = CreateSteps(kinds, Pick(0, 2));
        return new(kind, before, kind switch
        {
            BehaviorKind.Fallback => [CreateStep(StepKind.Insert), .. CreateSteps(kinds, 1)],
            BehaviorKind.ShortCircuit => [],
            _ => CreateSteps(kinds, 1),
        });
    }

    private ImmutableArray<Step> CreateSteps(StepKind[] kinds, int max) =>
        [.. Enumerable.Range(0, _random.Next(max + 1)).Select(_ => CreateStep(Pick(kinds)))];

    private Step CreateStep(StepKind kind) => new(++_steps, kind, Pick(1, 1, 1, 2, 3));

    private bool Chance(double probability) => _random.NextDouble() < probability;

    private T Pick<T>(params ReadOnlySpan<T> choices) => choices[_random.Next(choices.Length)];
}
