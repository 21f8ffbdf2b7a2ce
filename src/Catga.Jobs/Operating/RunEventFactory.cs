using System.Buffers;
using System.Text;
using System.Text.Json;
using Catga.Cluster;
using Catga.Delivery;
using Catga.Jobs.Execution;
using Catga.Jobs.Handlers;
using Catga.Jobs.Planning;
using Catga.Messaging;
using Catga.Messaging.Values;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Operating;

/// <summary>Creates the runs that deliver an <see cref="IRunEvent"/>.</summary>
/// <remarks>
/// The process that stores a failure can lack both the command's type and the event's handlers, for example when it
/// recovers the runs of a crashed worker. It therefore writes the JSON itself, and also uses the recorded handlers.
/// </remarks>
internal sealed class RunEventFactory(
    BackgroundHandlerRegistry handlers, IOptions<MessageSerializerOptions> options,
    TimeProvider clock, IServiceProvider services) : IRunEventFactory
{
    // These services need the mediator, whose handlers need this class, so resolve them lazily.
    private EventTargetResolver Targets => field ??= services.GetRequiredService<EventTargetResolver>();

    private DeliveryEnqueuer Deliveries => field ??= services.GetRequiredService<DeliveryEnqueuer>();

    private HandlerDirectory Directory => field ??= services.GetRequiredService<HandlerDirectory>();

    public async ValueTask<JobChanges[]> AddEventsAsync(JobChanges[] changes, CancellationToken cancellationToken)
    {
        // Only workers store failures, but a request of any tenant can stop a run.
        HandlerList? recorded = changes.Any(each => each.Runs.Concat(each.RemovedRuns).Any(run => run.NeedsStopEvent))
            ? await Directory.ReadForCallerAsync(cancellationToken).ConfigureAwait(false)
            : null;
        var complete = new JobChanges[changes.Length];
        for (int index = 0; index < changes.Length; index++)
            complete[index] = await AddEventsAsync(changes[index], recorded, cancellationToken).ConfigureAwait(false);
        return complete;
    }

    private async ValueTask<JobChanges> AddEventsAsync(
        JobChanges change, HandlerList? recorded, CancellationToken cancellationToken)
    {
        List<JobRun> runs = [];
        foreach (JobRun run in change.Runs)
        {
            bool hasFailed = run.State == JobRunState.Failed;
            JobRun[] events = hasFailed || run.NeedsStopEvent
                ? await CreateAsync(run, run.EndedAt!.Value, recorded, cancellationToken).ConfigureAwait(false)
                : [];
            JobRun stored = run with { Cause = null, NeedsStopEvent = false };
            runs.Add(hasFailed && events is not [] ? stored.WithHeader(JobRun.FailureEventHeader, "stored") : stored);
            runs.AddRange(events);
        }

        foreach (JobRun discarded in change.RemovedRuns.Where(run => run.NeedsStopEvent))
        {
            DateTimeOffset now = JobPlanner.Round(clock.GetUtcNow());
            runs.AddRange(await CreateAsync(discarded, now, recorded, cancellationToken).ConfigureAwait(false));
        }

        return change with { Runs = runs };
    }

    // In a transaction, a stop uses the handler records that this process read last, so it misses a handler that
    // another process has just added.
    private async ValueTask<JobRun[]> CreateAsync(
        JobRun ended, DateTimeOffset now, HandlerList? recorded, CancellationToken cancellationToken)
    {
        // No handler could read the event of an unreadable command, and its run must stay retryable after a fix.
        if (ended is { IsDelivery: true } or { Content: "" } or { Cause.IsUnreadable: true })
            return [];

        ReadOnlySpan<byte> command = Encoding.UTF8.GetBytes(ended.Content);
        string? notes = ValueNotes.Verify(ended.Notes, command) ?? ValueNotes.Extract(ref command);
        MessageEnvelope envelope = new()
        {
            Id = ended.NeedsStopEvent ? RunIds.OfStop(ended) : RunIds.OfFailure(ended),
            Name = RunEventNames.Of(ended.NeedsStopEvent ? RunEventNames.Stopped : RunEventNames.Failed, ended.Message),
            Payload = Serialize(ended, command),
            Headers = ended.Headers ?? MessageHeaders.None,
            TraceParent = ended.TraceParent,
        };
        envelope = envelope.WithNotes(
            ValueNotes.Sign(ValueNotes.Nest(notes, RunEventNames.Command), envelope.Payload.Span));
        EventTarget[] local = Targets.Of(envelope.Name);
        Type? type = local.FirstOrDefault()?.Type;
        RecordedHandler[] absent = recorded is null
            ? await Deliveries.FindAbsentAsync(envelope, CommandContext.OutboxOrigin, type, cancellationToken)
                .ConfigureAwait(false)
            : await Deliveries.FindAbsentAsync(recorded, envelope, CommandContext.OutboxOrigin, type, cancellationToken)
                .ConfigureAwait(false);
        ArrivedMessage message =
            new(envelope, new() { Origin = CommandContext.OutboxOrigin, Sender = ended.Caller }, envelope.Headers);
        return
        [
            .. local.Select(target => Create(target.Name, handlers.Find(target.Name)!.Settings.Queue)),
            .. absent.Select(handler => Create(handler.Name, handler.Queue)),
        ];

        JobRun Create(string handler, string queue) =>
            MessageRunConverter.Write(message, handler, now) with { Queue = queue };
    }

    private ReadOnlyMemory<byte> Serialize(JobRun run, ReadOnlySpan<byte> command)
    {
        ArrayBufferWriter<byte> buffer = new();
        using (Utf8JsonWriter json = new(buffer))
        {
            Guid id = TenantRuns.FindChosenId(run) ?? run.Id;
            json.WriteStartObject();
            json.WritePropertyName(RunEventNames.Command);
            json.WriteRawValue(command, skipInputValidation: true);
            if (run.NeedsStopEvent)
            {
                json.WriteString(RunEventNames.RunId, id);
                json.WriteBoolean(RunEventNames.IsDiscarded, run.State == JobRunState.Failed);
            }
            else
            {
                WriteError(json, run.Cause?.ReturnedError ?? new(CatgaErrorCodes.HandlerFailed, run.Error ?? ""));
                json.WriteString(RunEventNames.RunId, id);
                json.WriteNumber(RunEventNames.Attempts, run.Starts);
            }

            json.WriteEndObject();
        }

        return buffer.WrittenMemory;
    }

    private void WriteError(Utf8JsonWriter json, CatgaError error)
    {
        json.WriteStartObject(RunEventNames.Error);
        json.WriteString(NameOf(nameof(error.Code)), error.Code);
        json.WriteString(NameOf(nameof(error.Message)), error.Message);
        if (error.Details is { } details)
        {
            json.WritePropertyName(NameOf(nameof(error.Details)));
            JsonSerializer.Serialize(json, details, ErrorJson.Default.IReadOnlyDictionaryStringIReadOnlyListString);
        }

        json.WriteEndObject();
    }

    private string NameOf(string property) => options.Value.UsesDeclaredNames
        ? property
        : options.Value.Json.PropertyNamingPolicy?.ConvertName(property) ?? property;
}
