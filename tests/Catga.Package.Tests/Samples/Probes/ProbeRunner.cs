using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Catga;
using Catga.Store;

namespace Probes;

/// <summary>Runs probes on the leader and on the follower, and prints one line for each.</summary>
internal sealed class ProbeRunner(IServiceProvider leader, IServiceProvider follower)
{
    public IServiceProvider Leader => leader;

    /// <summary>Runs a probe on both nodes. Each run gets its own key in the store.</summary>
    public async Task RunAsync(string name, Func<IServiceProvider, string, Task<string>> probe)
    {
        string onLeader = await TryAsync(leader, $"{name} on the leader");
        string onFollower = await TryAsync(follower, $"{name} on the follower");
        Console.WriteLine($"{name}: {(onLeader == onFollower ? onLeader : $"{onLeader}; on the follower, {onFollower}")}");

        async Task<string> TryAsync(IServiceProvider node, string key)
        {
            try
            {
                await using AsyncServiceScope scope = node.CreateAsyncScope();
                return await probe(scope.ServiceProvider, key).WaitAsync(TimeSpan.FromSeconds(90));
            }
            catch (Exception failure)
            {
                await Console.Error.WriteLineAsync($"{key}: {failure}");
                return failure.GetType().Name;
            }
        }
    }

    /// <summary>Sends a request, and prints its value or its error.</summary>
    public Task SendAsync<T>(string name, Func<string, IRequest<T>> create) =>
        RunAsync(name, async (node, key) => Describe(await node.GetRequiredService<IMediator>().SendAsync(create(key))));

    /// <summary>Sends a command, and prints its error and the number that it has stored under its key.</summary>
    public Task WriteAsync<T>(string name, Func<string, IRequest<T>> create) => RunAsync(name, async (node, key) =>
    {
        CatgaError? error = (await node.GetRequiredService<IMediator>().SendAsync(create(key))).FindError();
        return $"{(error is null ? "success" : $"{error.Code} '{error.Message}'")}, stored {await ReadAsync<int>(node, key)}";
    });

    public static async Task<T?> ReadAsync<T>(IServiceProvider node, string key) =>
        (await node.GetRequiredService<IReplicatedStore>().ReadAsync()).GetValueOrThrow().Get<T>(key);

    public static string Describe<T>(CatgaResult<T> result) => result.Error is { } error
        ? $"{error.Code} {string.Join(' ', error.Details?.Keys.Order(StringComparer.Ordinal).ToArray() ?? [])}".TrimEnd()
        : $"{result.Value}";
}

/// <summary>Collects the codes of Catga's warnings.</summary>
internal sealed partial class WarningCodes : ILoggerProvider, ILogger
{
    private readonly ConcurrentBag<string> _codes = [];

    public IEnumerable<string> Codes => _codes.Distinct().Order(StringComparer.Ordinal);

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel))
            return;

        string message = formatter(state, exception);
        Console.Error.WriteLine($"{message} {exception}");
        if (Code().Match(message) is { Success: true } code)
            _codes.Add(code.Value);
    }

    public void Dispose()
    {
        // Both nodes share this object.
    }

    [GeneratedRegex(@"^CATGA\d+")]
    private static partial Regex Code();
}
