using System.Runtime.CompilerServices;

namespace Catga.Cluster.Leadership;

/// <summary>
/// Marks what a handler on another node has thrown, and a rejection before the command is sent. Such an exception
/// reaches the caller as in one process, and keeps its type, so it cannot be wrapped.
/// </summary>
internal static class ThrownByHandler
{
    // A mark in Exception.Data would be visible to the caller.
    private static readonly ConditionalWeakTable<Exception, object?> Marked = [];

    public static void Mark(Exception? exception)
    {
        if (exception is not null)
            Marked.TryAdd(exception, null);
    }

    public static bool IsMarked(Exception exception) => Marked.TryGetValue(exception, out _);
}
