using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Catga.Jobs.Tests.Commands.Applications;
using Catga.TestKit.Waiting;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>The traces and metrics of a command. Listeners see the whole process, so each test filters by its trace ID.</summary>
[Collection<SharedBanks>]
public sealed class TelemetryTests : IDisposable
{
    private readonly BankFixture _banks;
    private readonly ConcurrentQueue<Activity> _activities = new();
    private readonly ConcurrentQueue<(ActivityTraceId? Trace, string Instrument, string? Outcome)> _measurements = new();
    private readonly MeterListener _meters = new();
    private readonly ActivityListener _sources;

    public TelemetryTests(BankFixture banks)
    {
        _banks = banks;
        _sources = new()
        {
            ShouldListenTo = static source => source.Name is "Catga" or "Microsoft.AspNetCore",
            Sample = static (ref options) =>
                options.Name.Contains("bank.", StringComparison.Ordinal) ? ActivitySamplingResult.AllDataAndRecorded
                : options.Parent == default ? ActivitySamplingResult.None
                : ActivitySamplingResult.PropagationData,
            ActivityStarted = _activities.Enqueue,
        };
        ActivitySource.AddActivityListener(_sources);
        _meters.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Meter.Name.StartsWith("Catga", StringComparison.Ordinal) && instrument is Histogram<double>)
                listener.EnableMeasurementEvents(instrument);
        };
        _meters.SetMeasurementEventCallback<double>((instrument, _, tags, _) =>
        {
            Dictionary<string, object?> named = new(tags.ToArray(), StringComparer.Ordinal);
            if (named.Values.Any(value => $"{value}".StartsWith("bank.", StringComparison.Ordinal)))
                _measurements.Enqueue((Activity.Current?.TraceId, instrument.Name, $"{named.GetValueOrDefault("catga.outcome")}"));
        });
        _meters.Start();
    }

    public void Dispose()
    {
        _sources.Dispose();
        _meters.Dispose();
    }

    [Theory]
    [OriginTestCases(Rule.Trace)]
    public async Task A_handler_continues_the_trace_of_its_sender(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await _banks.OpenAsync(setUp, origin, Rule.Trace);
        var sent = ActivityTraceId.CreateRandom();

        await cell.SendAsync(new() { Visitor = new() { Trace = sent } });

        ActivityTraceId? trace = Assert.Single(cell.Account.Calls).Trace;
        string[] expected = cell.Expected.Split(", ");
        Assert.NotNull(trace);
        Assert.Equal(expected[0], trace == sent ? "Continues" : "New");
        Assert.Subset(
            _activities.Where(each => each.TraceId == trace && each.OperationName.Contains("bank.", StringComparison.Ordinal))
                .Select(each => each.OperationName.Split(' ') is [var kind, _] ? kind : "request")
                .ToHashSet(StringComparer.Ordinal),
            expected[1..].Concat(origin.IsEvent() ? [] : ["request"]).ToHashSet(StringComparer.Ordinal));
    }

    [Theory]
    [OriginTestCases(Rule.Metric)]
    public async Task An_attempt_is_measured_once_with_its_outcome(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await _banks.OpenAsync(setUp, origin, Rule.Metric);
        cell.Account.Answer = call => call == 1 ? null : CatgaError.Permanent("The account is closed.");

        await cell.SendAsync(new() { Visitor = new() { Trace = ActivityTraceId.CreateRandom() } });
        await cell.SendAsync(new() { Visitor = new() { Trace = ActivityTraceId.CreateRandom() } });

        // A background event handler can fail only by throwing.
        string[] expected = cell.Expected == "catga.cluster.forward.duration" ? ["answered", "failed"]
            : ["success", origin.IsEvent() && origin.IsRun() ? "exception" : "failure"];
        Assert.Equal(2, cell.Account.Calls.Count);
        foreach ((Call call, string outcome) in cell.Account.Calls.Zip(expected))
        {
            string?[] measured = await FindAsync(call, cell.Expected);
            Assert.Equal([outcome], cell.Expected.Contains("request", StringComparison.Ordinal) || origin == MessageOrigin.SendToOwner
                ? measured.Distinct(StringComparer.Ordinal) // Each node that the command passes records its own measurement.
                : measured);
            if (!origin.IsEvent())
                Assert.Contains(outcome is "success" or "answered" ? "success" : "failure", await FindAsync(call, "catga.request.duration"));
        }
    }

    private async Task<string?[]> FindAsync(Call call, string instrument)
    {
        string?[] outcomes = [];
        await Poll.UntilAsync(
            $"a measurement of {instrument}",
            () => (outcomes =
                [.. _measurements.Where(each => each.Trace == call.Trace && each.Instrument == instrument).Select(each => each.Outcome)])
                is not []);
        return outcomes;
    }
}
