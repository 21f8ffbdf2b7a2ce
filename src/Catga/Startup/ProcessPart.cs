using Microsoft.Extensions.DependencyInjection;

namespace Catga.Startup;

/// <summary>A part of Catga that this process runs, such as the store or the relay. Startup logs them all.</summary>
/// <param name="Kind">What the part is for. A process has at most one of each kind.</param>
/// <param name="Describe">Says in a few words how the process does it.</param>
internal sealed record ProcessPart(ProcessPartKind Kind, Func<IServiceProvider, string> Describe)
{
    /// <summary>Registers a part. A later one of the same kind replaces it.</summary>
    internal static void AddTo(
        IServiceCollection services, ProcessPartKind kind, Func<IServiceProvider, string> describe) =>
        services.AddSingleton(new ProcessPart(kind, describe));
}

/// <summary>The parts that a process can have, in the order of the log.</summary>
internal enum ProcessPartKind
{
    Store,
    Engine,
    Relay,
    Jobs,
    Broker,
}
