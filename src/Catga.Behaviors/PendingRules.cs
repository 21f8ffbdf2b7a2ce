using System.ComponentModel.DataAnnotations;

namespace Catga.Behaviors;

/// <summary>The rules of a request that are asynchronous, or that rely on such rules.</summary>
/// <remarks>They run one at a time, because they can share a <c>DbContext</c>.</remarks>
internal sealed class PendingRules
{
    private readonly List<Rule> _rules = [];

    internal delegate Task<List<ValidationResult>> Check(CancellationToken cancellationToken);

    internal int Count => _rules.Count;

    /// <summary>Adds a rule, which is skipped if an earlier one has failed, from a position on.</summary>
    internal void Add(ValuePath path, int reliesOnFrom, Check check) => _rules.Add(new(path, reliesOnFrom, check));

    /// <summary>Runs the rules until <paramref name="report"/> returns false.</summary>
    internal async Task RunAsync(
        Func<ValuePath, List<ValidationResult>, bool> report, CancellationToken cancellationToken)
    {
        int lastFailed = -1;
        foreach ((int position, Rule rule) in _rules.Index())
        {
            if (lastFailed >= rule.ReliesOnFrom)
                continue;

            List<ValidationResult> failures = await rule.Check(cancellationToken).ConfigureAwait(false);
            if (failures is [])
                continue;

            lastFailed = position;
            if (!report(rule.Path, failures))
                return;
        }
    }

    private readonly record struct Rule(ValuePath Path, int ReliesOnFrom, Check Check);
}
