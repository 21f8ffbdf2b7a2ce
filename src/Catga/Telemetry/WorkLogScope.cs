using System.Collections;
using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Catga.Telemetry;

/// <summary>The log scope of one attempt of a run or a delivery. Its names are those of the telemetry's tags.</summary>
internal sealed class WorkLogScope(Guid id, string nameTag, string name, string sourceTag, string source, int attempt)
    : IReadOnlyList<KeyValuePair<string, object?>>
{
    private const string Attempt = "catga.attempt";

    public int Count => 4;

    public KeyValuePair<string, object?> this[int index] => index switch
    {
        0 => new(CatgaTelemetry.MessageId, id.ToString()),
        1 => new(nameTag, name),
        2 => new(sourceTag, source),
        3 => new(Attempt, attempt),
        _ => throw new ArgumentOutOfRangeException(nameof(index)),
    };

    internal static WorkLogScope OfRun(Guid id, string command, string queue, int attempt) =>
        new(id, CatgaTelemetry.RequestName, command, CatgaTelemetry.QueueName, queue, attempt);

    internal static WorkLogScope OfDelivery(Guid id, string message, string origin, int attempt) =>
        new(id, CatgaTelemetry.MessageName, message, CatgaTelemetry.DeliveryOrigin, origin, attempt);

    internal IDisposable? Begin(ILogger? logger)
    {
        try
        {
            return logger?.BeginScope(this) is { } scope ? new GuardedScope(scope) : null;
        }
        catch (Exception)
        {
            // Many handwritten loggers do not implement scopes, which must not fail the work.
            return null;
        }
    }

    public IEnumerator<KeyValuePair<string, object?>> GetEnumerator()
    {
        for (int index = 0; index < Count; index++)
            yield return this[index];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    // The name of a received message comes from its sender, and must not begin a new log line.
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{name} {id} ({source}, attempt {attempt})")
            .ReplaceLineEndings(" ");

    private sealed class GuardedScope(IDisposable scope) : IDisposable
    {
        public void Dispose()
        {
            try
            {
                scope.Dispose();
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                // The work has ended, and an incomplete logger must not cause it to be repeated.
            }
        }
    }
}
