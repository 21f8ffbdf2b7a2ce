using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text.Json;
using Catga.Cluster;
using Catga.Cluster.Operations;
using Catga.Dispatch;
using Catga.Telemetry;

namespace Catga.Dashboard.Requests;

/// <summary>Counts the requests of this process, from the same metric that OpenTelemetry gets.</summary>
internal sealed class RequestMeter : IObserver<KeyValuePair<string, object?>>, IDisposable
{
    // The package's own messages, such as those for locks.
    private const string Internal = "catga.";

    private readonly MeterListener _listener = new();
    private readonly IDisposable _failures;
    private readonly CommandScope _commands;
    private readonly TimeProvider _clock;
    private readonly Durations _all = new();
    private readonly Durations _forwardedDurations = new();
    private readonly ConcurrentDictionary<string, RequestHistory> _requests = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Type, string> _names = new();

    public RequestMeter(CommandScope commands, NodeReports reports, TimeProvider clock)
    {
        _commands = commands;
        _clock = clock;
        _listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Name == CatgaTelemetry.RequestDuration)
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<double>((_, seconds, tags, _) => Count(seconds, tags));
        _listener.Start();
        _failures = CatgaInstruments.Failures.Subscribe(this);
        reports.Add(TrafficReport.Name, () => JsonSerializer.Serialize(
            new TrafficReport(_all.Read(), _forwardedDurations.Read()), RequestReportJson.Default.TrafficReport));
        reports.Add(RequestFigures.ReportName, () => JsonSerializer.Serialize(
            [.. _requests.Select(request => request.Value.Read(request.Key))],
            RequestReportJson.Default.IReadOnlyListRequestFigures));
    }

    /// <summary>Remembers why a request has failed.</summary>
    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value.Value is not RequestFailure { RequestName: var name } failure || IsInternal(name))
            return;

        // The leader knows the exception of a forwarded command. The node that has forwarded it knows all other errors.
        if (failure.Exception is { } exception)
            HistoryOf(name).Add(exception.GetType().Name, exception.Message);
        else if (failure.Error is { Code: not CatgaErrorCodes.HandlerFailed } error && !IsCountedElsewhere(name))
            HistoryOf(name).Add(error.Code, error.Message);
    }

    void IObserver<KeyValuePair<string, object?>>.OnCompleted()
    {
    }

    void IObserver<KeyValuePair<string, object?>>.OnError(Exception error)
    {
    }

    public void Dispose()
    {
        _listener.Dispose();
        _failures.Dispose();
    }

    private static bool IsInternal(string name) => name.StartsWith(Internal, StringComparison.Ordinal);

    private void Count(double seconds, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        string name = "";
        bool hasFailed = false;
        foreach ((string tag, object? value) in tags)
        {
            if (tag == CatgaTelemetry.RequestName)
                name = (string)value!;
            else if (tag == CatgaTelemetry.Outcome)
                hasFailed = value is "failure" or "exception";
        }

        if (IsInternal(name))
            return;
        if (IsCountedElsewhere(name))
        {
            _forwardedDurations.Add(seconds);
            return;
        }

        _all.Add(seconds);
        HistoryOf(name).Add(seconds, hasFailed);
    }

    private RequestHistory HistoryOf(string name) =>
        _requests.GetOrAdd(name, static (_, clock) => new RequestHistory(clock), _clock);

    /// <summary>Whether another node forwarded the request. It knows the whole duration, so it counts it.</summary>
    private bool IsCountedElsewhere(string name) =>
        _commands.Running is { Leadership: not null, Context.Origin: null, MessageType: { } type }
        && _names.GetOrAdd(type, MessageNames.Of) == name;
}
