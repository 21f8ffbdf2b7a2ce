namespace Catga;

/// <summary>
/// A number that increases each time a lock or role gets a new holder. A resource can use it to reject a former holder
/// that does not yet know that it was replaced.
/// </summary>
/// <remarks>
/// Each new holder gets a greater token than every holder before it. A resource remembers the greatest token it has
/// seen and rejects writes with a smaller one, even if they arrive late.
/// </remarks>
/// <param name="Value">The number. Only the order of two tokens is meaningful, not the difference between them.</param>
public readonly record struct FencingToken(long Value) : IComparable<FencingToken>
{
    /// <summary>True when the left token is older than the right one.</summary>
    /// <param name="left">The first token.</param>
    /// <param name="right">The second token.</param>
    /// <returns>True when the left token is older.</returns>
    public static bool operator <(FencingToken left, FencingToken right) => left.Value < right.Value;

    /// <summary>True when the left token is newer than the right one.</summary>
    /// <param name="left">The first token.</param>
    /// <param name="right">The second token.</param>
    /// <returns>True when the left token is newer.</returns>
    public static bool operator >(FencingToken left, FencingToken right) => left.Value > right.Value;

    /// <summary>True when the left token is older than the right one, or equal to it.</summary>
    /// <param name="left">The first token.</param>
    /// <param name="right">The second token.</param>
    /// <returns>True when the left token is not newer.</returns>
    public static bool operator <=(FencingToken left, FencingToken right) => left.Value <= right.Value;

    /// <summary>True when the left token is newer than the right one, or equal to it.</summary>
    /// <param name="left">The first token.</param>
    /// <param name="right">The second token.</param>
    /// <returns>True when the left token is not older.</returns>
    public static bool operator >=(FencingToken left, FencingToken right) => left.Value >= right.Value;

    /// <inheritdoc/>
    public int CompareTo(FencingToken other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
