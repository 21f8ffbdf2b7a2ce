using System.Buffers;
using System.Text.Json;
using Catga.Cluster;
using Catga.Delivery;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Operating;

/// <summary>Creates the runs that deliver <see cref="RunFailed{TCommand}"/>.</summary>
/// <remarks>
/// The process that stores a failure can lack both the command's type and the event's handlers, for example when it
/// recovers the runs of a crashed worker. It therefore writes the JSON itself, and also uses the recorded handlers.
/// </remarks>
internal sealed class RunFailedDeliveryFactory(
    IRunStore store, BackgroundHandlerRegistry rules, IOptions<MessageSerializerOptions> options,
    IServiceProvider services) : IRunFailedDeliveryFactory
{
    // These services need the mediator, whose handlers need this class.
    private EventTargetResolver Targets => field ??= services.GetRequiredService<EventTargetResolver>();

    private IDeliveryQueue Deliveries => field ??= services.GetRequiredService<IDeliveryQueue>();

    public async ValueTask<JobRun[]> CreateAsync(JobRun failed, CancellationToken cancellationToken)
    {
        // No handler could read the event of an unreadable command, and its run must stay retryable after a fix.
        if (failed is { IsDelivery: true } or { Content: "" } or { Cause.IsUnreadable: true }
            || store.WhyNoQueues is not null)
        {
            return [];
        }

        MessageEnvelope envelope = new()
        {
            Id = RunIds.OfFailure(failed),
            Name = FailureEventNames.Of(failed.Message),
            Payload = Serialize(failed),
            Headers = failed.Headers ?? MessageHeaders.None,
            TraceParent = failed.TraceParent,
        };
        EventTarget[] local = Targets.Of(envelope.Name);
        RecordedHandler[] absent = await Deliveries
            .FindAbsentAsync(envelope, CommandContext.OutboxOrigin, local.FirstOrDefault()?.Type, cancellationToken)
            .ConfigureAwait(false);
        ArrivedMessage message =
            new(envelope, new() { Origin = CommandContext.OutboxOrigin, Sender = failed.Caller }, envelope.Headers);
        return
        [
            .. local.Select(target => Create(target.Name, rules.Find(target.Name)!.Settings.Queue)),
            .. absent.Select(handler => Create(handler.Name, handler.Queue)),
        ];

        JobRun Create(string handler, string queue) =>
            MessageRunConverter.Write(message, handler, failed.EndedAt!.Value) with { Queue = queue };
    }

    private ReadOnlyMemory<byte> Serialize(JobRun failed)
    {
        ArrayBufferWriter<byte> buffer = new();
        using (Utf8JsonWriter json = new(buffer))
        {
            json.WriteStartObject();
            json.WritePropertyName(FailureEventNames.Command);
            json.WriteRawValue(failed.Content, skipInputValidation: true);
            WriteError(json, failed.Cause?.ReturnedError ?? new(CatgaErrorCodes.HandlerFailed, failed.Error ?? ""));
            json.WriteString(FailureEventNames.RunId, failed.Id);
            json.WriteNumber(FailureEventNames.Attempts, failed.Starts);
            json.WriteEndObject();
        }

        return buffer.WrittenMemory;
    }

    private void WriteError(Utf8JsonWriter json, CatgaError error)
    {
        json.WriteStartObject(FailureEventNames.Error);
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
