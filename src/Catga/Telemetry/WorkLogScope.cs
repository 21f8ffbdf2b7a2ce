using System.Collections;
using System.Globalization;

namespace Catga.Telemetry;

/// <summary>The log scope of one attempt of a run or a delivery. Its names are those of the telemetry's tags.</summary>
internal sealed class WorkLogScope(Guid id, string nameTag, string name, string sourceTag, string source, int attempt)
    : IReadOnlyList<KeyValuePair<string, object?>>
{
    private const string Attempt = "catga.attempt";

    private WorkLogScopes? _scopes;
    private WorkLogScope? _outer;

    // Some providers merge all scopes into one dictionary, so a scope has no values inside another one.
    public int Count => Encloses(_scopes?.Innermost) ? 0 : 4;

    // Some providers cast each value to a string.
    public KeyValuePair<string, object?> this[int index] => index switch
    {
        0 => new(CatgaTelemetry.MessageId, id.ToString()),
        1 => new(nameTag, name),
        2 => new(sourceTag, source),
        3 => new(Attempt, attempt.ToString(CultureInfo.InvariantCulture)),
        _ => throw new ArgumentOutOfRangeException(nameof(index)),
    };

    internal static WorkLogScope OfRun(Guid id, string command, string queue, int attempt) =>
        new(id, CatgaTelemetry.RequestName, command, CatgaTelemetry.QueueName, queue, attempt);

    internal static WorkLogScope OfDelivery(Guid id, string message, string origin, int attempt) =>
        new(id, CatgaTelemetry.MessageName, message, CatgaTelemetry.DeliveryOrigin, origin, attempt);

    internal IDisposable? Begin<TCategory>(WorkLogger<TCategory> logger)
    {
        if (logger.BeginScope(this) is not { } scope)
            return null;

        (_scopes, _outer) = (logger.Scopes, logger.Scopes.Innermost);
        _scopes.Innermost = this;
        return new OpenScope(scope, _scopes, _outer);
    }

    public IEnumerator<KeyValuePair<string, object?>> GetEnumerator()
    {
        for (int index = 0, count = Count; index < count; index++)
            yield return this[index];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    // The name of a received message comes from its sender, and must not begin a new log line.
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{name} {id} ({source}, attempt {attempt})")
            .ReplaceLineEndings(" ");

    private bool Encloses(WorkLogScope? other) => other?._outer is { } outer && (outer == this || Encloses(outer));

    private sealed class OpenScope(IDisposable scope, WorkLogScopes scopes, WorkLogScope? outer) : IDisposable
    {
        public void Dispose()
        {
            scope.Dispose();
            scopes.Innermost = outer;
        }
    }
}
