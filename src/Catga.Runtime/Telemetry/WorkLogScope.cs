using System.Collections;
using System.Globalization;

namespace Catga.Telemetry;

/// <summary>The log scope of one attempt of a run or a delivery. Its names are those of the telemetry's tags.</summary>
internal sealed class WorkLogScope(
    Guid id,
    string nameTag,
    string name,
    string sourceTag,
    string source,
    int attempt,
    IReadOnlyDictionary<string, string>? headers)
    : IReadOnlyList<KeyValuePair<string, object?>>
{
    private const string Attempt = "catga.attempt";
    private const string TenantId = "catga.tenant.id";

    private WorkLogScopes? _scopes;
    private WorkLogScope? _outer;
    private string? _tenant;

    public int Count => Visible.Length;

    // Some providers cast each value to a string.
    private KeyValuePair<string, object?>[] All => field ??=
    [
        new(CatgaTelemetry.MessageId, id.ToString()),
        new(nameTag, name),
        new(sourceTag, source),
        new(Attempt, attempt.ToString(CultureInfo.InvariantCulture)),
        .. _tenant is null ? [] : (KeyValuePair<string, object?>[])[new(TenantId, _tenant)],
    ];

    // Some providers merge all scopes into one dictionary, so a scope omits the names that an inner one has.
    private KeyValuePair<string, object?>[] Visible => _scopes?.Innermost is { } inner && Encloses(inner)
        ? Array.FindAll(All, value => !IsRepeatedBy(inner, value.Key))
        : All;

    public KeyValuePair<string, object?> this[int index] => Visible[index];

    internal static WorkLogScope OfRun(
        Guid id, string command, string queue, int attempt, IReadOnlyDictionary<string, string>? headers) =>
        new(id, CatgaTelemetry.RequestName, command, CatgaTelemetry.QueueName, queue, attempt, headers);

    internal static WorkLogScope OfDelivery(
        Guid id, string message, string origin, int attempt, IReadOnlyDictionary<string, string> headers) =>
        new(id, CatgaTelemetry.MessageName, message, CatgaTelemetry.DeliveryOrigin, origin, attempt, headers);

    internal IDisposable? Begin<TCategory>(WorkLogger<TCategory> logger)
    {
        _tenant = logger.Tenants?.Find(headers)?.Id is { Length: > 0 } tenant ? tenant : null;
        if (logger.BeginScope(this) is not { } scope)
            return null;

        _scopes = logger.Scopes;
        _outer = logger.Scopes.Innermost;
        _scopes.Innermost = this;
        return new OpenScope(scope, _scopes, _outer);
    }

    public IEnumerator<KeyValuePair<string, object?>> GetEnumerator() => Visible.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    // The name of a received message comes from its sender, and must not begin a new log line.
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{name} {id} ({source}, attempt {attempt}{(_tenant is null ? "" : $", tenant {_tenant}")})")
        .ReplaceLineEndings(" ");

    private bool Encloses(WorkLogScope? other) => other?._outer is { } outer && (outer == this || Encloses(outer));

    private bool IsRepeatedBy(WorkLogScope inner, string key) =>
        inner != this && (Array.Exists(inner.All, value => value.Key == key) || IsRepeatedBy(inner._outer!, key));

    private sealed class OpenScope(IDisposable scope, WorkLogScopes scopes, WorkLogScope? outer) : IDisposable
    {
        public void Dispose()
        {
            scope.Dispose();
            scopes.Innermost = outer;
        }
    }
}
