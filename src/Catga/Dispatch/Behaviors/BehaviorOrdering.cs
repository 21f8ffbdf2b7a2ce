namespace Catga.Dispatch;

/// <summary>Puts the behaviors known at compile time and those added at run time into one order.</summary>
internal static class BehaviorOrdering
{
    /// <summary>Sorts the behaviors by order, source and declaration. Each behavior class occurs only once.</summary>
    /// <remarks>The cancellation check is part of an attempt, so it runs inside the behavior that undoes one.</remarks>
    internal static BehaviorPart[] Merge(BehaviorPart[] compiled, IEnumerable<BehaviorPart> runTime) =>
    [
        .. compiled.Concat(runTime)
            .DistinctBy(part => part.Type)
            .OrderBy(part => part.Order)
            .ThenBy(part => part.Is(typeof(RollBackOnCancellationBehavior<,>)))
            .ThenBy(part => part.Source),
    ];
}
