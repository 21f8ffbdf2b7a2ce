namespace Catga.Architecture.Tests.Reading;

/// <summary>Checks the violations that a rule has found.</summary>
internal static class RuleAssert
{
    /// <summary>Fails if there are violations, and lists all of them.</summary>
    internal static void Holds(IEnumerable<RuleViolation> violations)
    {
        string[] found = [.. violations.Select(each => each.ToString()).Order(StringComparer.Ordinal)];
        if (found.Length > 0)
            Assert.Fail($"{found.Length} violations:\n{string.Join('\n', found)}");
    }

    /// <summary>Fails unless the rule finds exactly these places. With it, a test shows that a rule can fail.</summary>
    internal static void IsBrokenAt(IEnumerable<RuleViolation> violations, params string[] places) =>
        Assert.Equal(places, violations.Select(each => each.Place));
}
