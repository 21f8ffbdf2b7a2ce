namespace Catga.Cluster.Leadership;

/// <summary>
/// Marks what a handler on another node has thrown, and a rejection before the command is sent. Such an exception
/// reaches the caller as in one process, and keeps its type, so it cannot be wrapped.
/// </summary>
internal static class ThrownByHandler
{
    private const string Key = "Catga.Cluster.ThrownByHandler";

    public static void Mark(Exception? exception) => exception?.Data[Key] = true;

    public static bool IsMarked(Exception exception) => exception.Data.Contains(Key);
}
