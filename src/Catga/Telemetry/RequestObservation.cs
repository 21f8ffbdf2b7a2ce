using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace Catga.Telemetry;

/// <summary>Records one request for listeners: an activity and the duration.</summary>
internal readonly struct RequestObservation : IDisposable
{
    private readonly Activity? _activity;
    private readonly string _requestName;
    private readonly long _start;

    private RequestObservation(Activity? activity, string requestName)
    {
        _activity = activity;
        _requestName = requestName;
        _start = Stopwatch.GetTimestamp();
    }

    internal static RequestObservation Start(string requestName)
    {
        Activity? activity = CatgaInstruments.Source.StartActivity(requestName);
        activity?.SetTag(CatgaTelemetry.RequestName, requestName);
        return new RequestObservation(activity, requestName);
    }

    internal void Complete(CatgaError? error)
    {
        if (error is not null)
        {
            _activity?.SetStatus(ActivityStatusCode.Error, error.Message);
            Report(new RequestFailure(_requestName, error, Exception: null));
        }

        RecordOutcome(error is null ? "success" : "failure", error?.Code);
    }

    internal void Fail(Exception failure, CancellationToken cancellationToken)
    {
        // A request that its caller cancelled is not an error.
        if (failure is OperationCanceledException && cancellationToken.IsCancellationRequested)
        {
            RecordOutcome("cancelled", errorType: null);
            return;
        }

        _activity?.AddException(failure);
        _activity?.SetStatus(ActivityStatusCode.Error, failure.Message);
        Report(new RequestFailure(_requestName, Error: null, failure));
        RecordOutcome("exception", failure.GetType().FullName);
    }

    public void Dispose() => _activity?.Dispose();

    [UnconditionalSuppressMessage(
        "Trimming", "IL2026", Justification = "Listeners know the type and do not read it with reflection.")]
    private static void Report(RequestFailure failure)
    {
        if (CatgaInstruments.Failures.IsEnabled())
            CatgaInstruments.Failures.Write(nameof(RequestFailure), failure);
    }

    private void RecordOutcome(string outcome, string? errorType)
    {
        TagList tags = new()
        {
            { CatgaTelemetry.RequestName, _requestName },
            { CatgaTelemetry.Outcome, outcome },
        };
        if (errorType is not null)
            tags.Add(CatgaTelemetry.ErrorType, errorType);

        CatgaInstruments.RequestDuration.Record(Stopwatch.GetElapsedTime(_start).TotalSeconds, tags);
        _activity?.SetTag(CatgaTelemetry.Outcome, outcome);
        if (errorType is not null)
            _activity?.SetTag(CatgaTelemetry.ErrorType, errorType);
    }
}
