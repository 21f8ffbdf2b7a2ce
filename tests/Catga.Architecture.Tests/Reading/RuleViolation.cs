namespace Catga.Architecture.Tests.Reading;

/// <summary>A place that violates a rule.</summary>
/// <param name="Place">The file, and the line if it is known.</param>
/// <param name="Wrong">What is wrong.</param>
/// <param name="Right">How to correct it.</param>
internal sealed record RuleViolation(string Place, string Wrong, string Right)
{
    public override string ToString() => $"{Place}: {Wrong}. {Right}.";
}
