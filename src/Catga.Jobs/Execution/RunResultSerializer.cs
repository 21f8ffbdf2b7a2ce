using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Catga.Jobs.Planning;
using Catga.Messaging;
using Catga.Messaging.Values;
using Catga.Telemetry;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Execution;

/// <summary>Writes and reads <see cref="JobRun.Result"/>: a word for its kind, a space, and its content.</summary>
internal sealed class RunResultSerializer(
    IOptions<MessageSerializerOptions> options, WorkLogger<RunResultSerializer> logger)
{
    private const int MaxBytes = 64 * 1024;
    private const int MaxMessageLength = 2_000;
    private const string Value = "value";
    private const string Error = "error";
    private const string Lost = "lost";

    /// <summary>Returns null if the handler keeps no results. Never throws, because the work is already done.</summary>
    internal string? Write(JobRun run, BackgroundHandlerDescriptor handler, CatgaResult<object?> result)
    {
        if (!handler.Settings.KeepsResult || handler.Target.IsEvent)
            return null;
        if (!result.TryGetValue(out object? response, out CatgaError? error))
            return $"{Error} "
                + (Write(error) ?? Write(new(error.Code, TextTruncation.Cut(error.Message, MaxMessageLength))));

        string reason = $"The response has more than {MaxBytes} bytes of JSON. Store it elsewhere, and return its ID.";
        try
        {
            // Text counts as UTF-8, although an escape sequence has six bytes.
            JsonTypeInfo contract = options.Value.Values.ResponseContractOf(handler.Target.ResponseType);
            if (SizeLimitedJsonWriter.Write(response!, contract, 6 * MaxBytes) is { } json
                && SizeLimitedJsonWriter.CountAsUtf8(json) <= MaxBytes)
            {
                byte[] annotated = options.Value.Values.Embed(json, contract, ValueRole.Response);
                return $"{Value} {Encoding.UTF8.GetString(annotated)}";
            }
        }
        catch (Exception failure)
        {
            reason = TextTruncation.Cut(failure.Message, MaxMessageLength);
        }

        JobLog.ResultNotKept(logger, run.Id, run.Message, reason);
        return $"{Lost} {reason}";
    }

    /// <summary>Drops the details and cuts the message if the JSON of an error exceeds a size.</summary>
    internal static CatgaError Shorten(CatgaError error, int maxBytes) =>
        SizeLimitedJsonWriter.Write(error, ErrorJson.Default.CatgaError, maxBytes) is not null
            ? error
            : new(error.Code, TextTruncation.Cut(error.Message, MaxMessageLength));

    /// <summary>Returns what the caller of <see cref="IJobScheduler.GetResultAsync"/> gets.</summary>
    internal CatgaResult<TResponse> Read<TResponse>(RunOutcome run) => (run.State, run.Result?.Split(' ', 2)) switch
    {
        (null, _) => new CatgaError(
            RunErrorCodes.NotFound, $"There is no run with the ID {run.Id}. Results are kept for Catga:Jobs:IdWindow."),
        _ when !run.HasEnded => new CatgaError(RunErrorCodes.Pending, $"The run {run.Id} has not ended yet."),
        (JobRunState.Succeeded, [Value, var json]) =>
            options.Value.Values.ReadReply<TResponse>(Encoding.UTF8.GetBytes(json)),
        (JobRunState.Succeeded, [Lost, var reason]) => NotKeptError(reason),
        (JobRunState.Succeeded, _) =>
            NotKeptError("Its handler lacks [Background(KeepsResult = true)], or ran on an older Catga release."),
        (JobRunState.Failed, [Error, var json]) => JsonSerializer.Deserialize(json, ErrorJson.Default.CatgaError)!,
        (JobRunState.Failed, _) => new CatgaError(CatgaErrorCodes.HandlerFailed, run.Error ?? "The run failed."),
        (JobRunState.Cancelled, _) => new CatgaError(RunErrorCodes.Stopped, "The run was canceled or stopped."),
        _ => new CatgaError(RunErrorCodes.Stopped, $"The run was skipped. {run.Error}"),
    };

    /// <summary>Returns the error of the last failed attempt; null if none is stored.</summary>
    internal static CatgaError? ReadLastError(RunOutcome run) => run.Result?.Split(' ', 2) is [Error, var json]
        ? JsonSerializer.Deserialize(json, ErrorJson.Default.CatgaError)
        : null;

    private static CatgaError NotKeptError(string reason) =>
        new(RunErrorCodes.ResultNotKept, $"The run succeeded, but its result was not stored. {reason}");

    private static string? Write(CatgaError error) =>
        SizeLimitedJsonWriter.Write(error, ErrorJson.Default.CatgaError, MaxBytes) is { } json
            ? Encoding.UTF8.GetString(json)
            : null;
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(CatgaError))]
internal sealed partial class ErrorJson : JsonSerializerContext;
