namespace Courier;

/// <summary>One of two replicas. Each has a queue with its name, which the other does not run.</summary>
internal sealed record Replica(string Name)
{
    public const string First = "replica0";
    public const string Second = "replica1";

    public static string OtherThan(string name) => name is First ? Second : First;
}
