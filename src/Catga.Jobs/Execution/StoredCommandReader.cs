using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Catga.Cluster;
using Catga.Cluster.Receiving;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Jobs.Planning;
using Catga.Messaging;
using Catga.Redelivery;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Execution;

/// <summary>Reads the command of a run.</summary>
internal sealed class StoredCommandReader(
    MessageSerializer serializer,
    IOptions<MessageSerializerOptions> options,
    IMessageRegistry registry,
    MessageReader reader,
    ContextHeaders headers,
    ILogger<StoredCommandReader> logger,
    IdentifiedMessageReader? busReader = null)
{
    private readonly WarningDeduplicator _warnings = new();

    /// <summary>Creates the command context for the handler. A delivered message keeps its original ID.</summary>
    internal CommandContext Describe(
        JobRun run, BackgroundHandlerDescriptor handler, RedeliveryPolicy policy, byte[] content)
    {
        MessageEnvelope? envelope = run.IsDelivery ? MessageRunConverter.Read(run, content) : null;
        return new()
        {
            CommandId = policy.IdOf(envelope?.Id ?? RunIds.OfWork(run), run.Failures, handler.Target.IsTransactional),
            Timeout = handler.Settings.TimeLimitSeconds > 0
                ? TimeSpan.FromSeconds(handler.Settings.TimeLimitSeconds)
                : Timeout.InfiniteTimeSpan,
            Origin = run switch
            {
                { IsDelivery: true } => MessageRunConverter.OriginOf(run),
                { Job: not "" } => $"job {run.Job}",
                _ => "enqueued command",
            },
            Caller = run.Caller,
            Envelope = envelope,
            Attempt = run.Failures + 1,
            Headers = envelope is not null ? headers.Choose(envelope)
                : run.Headers is { } all && MessageRunConverter.WithoutOwnHeaders(all) is { Count: > 0 } own
                    ? MessageHeaders.Join(own)
                    : null,
        };
    }

    /// <summary>Reads the content, and gives the run of a job its own id for the inbox.</summary>
    /// <exception cref="JsonException">The command cannot be read whole.</exception>
    /// <exception cref="UndeliverableMessageException">The message of a delivery cannot be read.</exception>
    internal object Read(JobRun run, CommandTarget target, byte[] content)
    {
        if (run.IsDelivery)
        {
            // A later release can have sent the message under a name that this one does not know.
            MessageEnvelope envelope = MessageRunConverter.Read(run, content);
            if (!registry.TryGetType(envelope.Name, out _))
                envelope = envelope with { Name = MessageNames.Of(target.Type) };

            return busReader is null || MessageRunConverter.OriginOf(run) == CommandContext.OutboxOrigin
                ? reader.Read(envelope, isOwn: MessageRunConverter.OriginOf(run) == CommandContext.OutboxOrigin)
                : busReader.Read(envelope, MessageRunConverter.HasOwnSender(run));
        }

        object command = serializer.DeserializeWhole(content, run.Notes, target.Type);
        return run.Job.Length > 0 && target.IsHandledOnce
            ? WithOwnId(run, command, options.Value.Json.GetTypeInfo(target.Type))
            : command;
    }

    /// <summary>Whether two runs have the same command, also if different releases have written them.</summary>
    internal bool HaveSameCommand(JobRun one, JobRun other, CommandTarget target)
    {
        try
        {
            return Rewrite(one).AsSpan().SequenceEqual(Rewrite(other));
        }
        catch (JsonException)
        {
            return false;
        }

        byte[] Rewrite(JobRun run) =>
            serializer.Serialize(
                serializer.DeserializeWhole(Encoding.UTF8.GetBytes(run.Content), run.Notes, target.Type));
    }

    // All runs of a job have the same content, so the inbox would treat all but the first as duplicates.
    private object WithOwnId(JobRun run, object command, JsonTypeInfo contract)
    {
        Guid id = RunIds.OfMessage(run);
        if (JsonSerializer.SerializeToNode(command, contract) is JsonObject members
            && members.Select(member => member.Key).FirstOrDefault(IsId) is { } name)
        {
            members[name] = id.ToString();
            if (members.Deserialize(contract) is IIdentified changed && changed.MessageId == id)
                return changed;
        }

        if (_warnings.IsNew(run.Job))
            JobLog.KeepsItsId(logger, run.Job);
        return command;
    }

    private static bool IsId(string name) => name.Replace("_", "", StringComparison.Ordinal)
        .Equals(nameof(IIdentified.MessageId), StringComparison.OrdinalIgnoreCase);
}
