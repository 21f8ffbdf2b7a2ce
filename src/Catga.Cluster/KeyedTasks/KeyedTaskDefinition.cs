namespace Catga.Cluster.KeyedTasks;

/// <summary>A keyed task as the application has registered it.</summary>
/// <param name="Name">The name, which is the same on all nodes.</param>
/// <param name="Type">The class of the task.</param>
/// <param name="ListKeys">Lists the keys with the services of a scope.</param>
/// <param name="FixedKeys">The keys; null if they can change.</param>
internal sealed record KeyedTaskDefinition(
    string Name,
    Type Type,
    Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>> ListKeys,
    IReadOnlySet<string>? FixedKeys);
