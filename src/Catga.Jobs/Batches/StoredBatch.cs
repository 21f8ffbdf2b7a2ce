using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Catga.Jobs.Batches;

/// <summary>The content of the run that represents a batch.</summary>
/// <param name="FinalMessage">The name of the final command.</param>
/// <param name="FirstId">The ID of the first item, from which the IDs of all other runs are derived.</param>
/// <param name="Digest">Identifies the commands and headers, so that a repeated start is recognized.</param>
/// <param name="Outcomes">The compressed <see cref="ItemOutcome"/> of each item.</param>
/// <param name="Final">The run of the final command; null once it is in its queue.</param>
internal sealed record StoredBatch(string FinalMessage, Guid FirstId, string Digest, string Outcomes, JobRun? Final)
{
    /// <summary>What the batch has last seen of its final command, whose run can expire before the batch.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ItemOutcome FinalOutcome { get; init; }

    /// <summary>The members that a later release has added. Every replica rewrites a batch, and keeps them.</summary>
    [JsonExtensionData]
    public Dictionary<string, JsonElement>? UnknownMembers { get; set; }

    internal static StoredBatch Read(JobRun run) =>
        JsonSerializer.Deserialize(run.Content, BatchJson.Default.StoredBatch)!;

    /// <summary>Returns the ID of an item. The final command and the pages follow the last item.</summary>
    internal static Guid IdAt(Guid firstId, int index)
    {
        Span<byte> id = firstId.ToByteArray();
        BinaryPrimitives.WriteInt32BigEndian(id[^4..], BinaryPrimitives.ReadInt32BigEndian(id[^4..]) ^ index);
        return new(id);
    }

    /// <summary>Returns the position of an item; null if the ID belongs to none of that many items.</summary>
    internal int? IndexOf(Guid id, int count)
    {
        int index = BinaryPrimitives.ReadInt32BigEndian(id.ToByteArray().AsSpan(^4..))
            ^ BinaryPrimitives.ReadInt32BigEndian(FirstId.ToByteArray().AsSpan(^4..));
        return index >= 0 && index < count && IdAt(FirstId, index) == id ? index : null;
    }

    internal string Write() => JsonSerializer.Serialize(this, BatchJson.Default.StoredBatch);

    internal ItemOutcome[] ReadOutcomes() => [.. MemoryMarshal.Cast<byte, ItemOutcome>(CompressedText.Read(Outcomes))];

    internal StoredBatch WithOutcomes(ReadOnlySpan<ItemOutcome> outcomes) =>
        this with { Outcomes = CompressedText.Write(MemoryMarshal.AsBytes(outcomes)) };

    internal IEnumerable<Guid> FindItems(params ItemOutcome[] wanted) => FindItems(ReadOutcomes(), start: 0, wanted);

    /// <summary>Lazily returns the IDs of the items that have one of some outcomes, in item order.</summary>
    internal IEnumerable<Guid> FindItems(ItemOutcome[] outcomes, int start, params ItemOutcome[] wanted)
    {
        for (int gap; (gap = outcomes.AsSpan(start).IndexOfAny(wanted)) >= 0; start += gap + 1)
            yield return IdAt(FirstId, start + gap);
    }
}

/// <summary>What a batch has last seen of an item. The numeric values are stored.</summary>
internal enum ItemOutcome : byte
{
    Pending = 0,
    Succeeded = 1,
    Failed = 2,
    Stopped = 3,
    Skipped = 4,
}

/// <summary>The stored format of batches, which does not depend on the application's JSON options.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(StoredBatch))]
[JsonSerializable(typeof(BatchPage))]
[JsonSerializable(typeof(List<JobRun>))]
internal sealed partial class BatchJson : JsonSerializerContext;
