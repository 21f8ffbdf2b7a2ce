using System.Text.Json;
using System.Text.Json.Serialization;

namespace Catga.Dashboard.Lists;

/// <summary>One page of search results, and where the list continues (null at its end).</summary>
internal sealed record SearchResultPage(IReadOnlyList<ListItem> Items, long? Next)
{
    /// <summary>The item after which the list of a batch continues; null at its end, and in other lists.</summary>
    public Guid? After { get; init; }

    /// <summary>How many items the search has read, if it stopped only because of its time limit.</summary>
    public int? Searched { get; init; }

    /// <summary>A message that explains what the list cannot show; null if it is complete.</summary>
    public string? Limit { get; init; }

    /// <summary>What operators can do with all items that the search finds.</summary>
    public IReadOnlyList<OperatorAction> Acts { get; init; } = [];
}

/// <summary>A run or a message in a list.</summary>
internal sealed record ListItem
{
    public required Guid Id { get; init; }

    public required string Name { get; init; }

    public required ItemState State { get; init; }

    /// <summary>The queue, the replica or the sender, in a few words.</summary>
    public string? Place { get; init; }

    /// <summary>The time that matters in this state, such as that of the next attempt.</summary>
    public required LabeledValue? Time { get; init; }

    public required int Attempts { get; init; }

    /// <summary>The beginning of the content.</summary>
    public required string Content { get; init; }

    /// <summary>The beginning of the last error.</summary>
    public required string? Error { get; init; }

    /// <summary>The handlers that have failed with a message, separated by commas.</summary>
    public string? Handlers { get; init; }

    /// <summary>What the item does or waits for now, such as the text of its progress.</summary>
    public string? Activity { get; init; }

    public int? Percent { get; init; }

    public required IReadOnlyList<OperatorAction> Acts { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Tenant { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsBatch { get; init; }

    /// <summary>The batch of which a run is an item.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Guid? Batch { get; init; }

    /// <summary>The headers, from which <see cref="Tenant"/> is read.</summary>
    internal IReadOnlyDictionary<string, string>? Headers { get; init; }
}

/// <summary>The details of a run or a message.</summary>
internal sealed record ListItemDetails(
    ListItem Item,
    IReadOnlyList<LabeledValue> Facts,
    string Content,
    string? Error,
    string? StackTrace,
    IReadOnlyDictionary<string, string>? Headers,
    [property: JsonIgnore] string? TraceId)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ViewerLink>? Links { get; init; }

    /// <summary>Other items of the same list, such as the failed items of a batch.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RelatedItem>? Related { get; init; }
}

/// <summary>A link to another view of the page.</summary>
internal sealed record RelatedItem(string Label, string Url);

/// <summary>A text or a time with its label. The page leaves out a fact that has neither.</summary>
internal sealed record LabeledValue(string Label, string? Text = null, DateTimeOffset? At = null);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true)]
[JsonSerializable(typeof(SearchResultPage))]
[JsonSerializable(typeof(ListItemDetails))]
[JsonSerializable(typeof(BulkAction[]))]
[JsonSerializable(typeof(int))]
internal sealed partial class ListJson : JsonSerializerContext;
