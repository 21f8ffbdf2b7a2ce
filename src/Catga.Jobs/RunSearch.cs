using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json.Serialization;
using Catga.Tenancy;

namespace Catga.Jobs;

/// <summary>Search criteria for runs. A run must match every criterion that has a value.</summary>
public sealed record RunSearch
{
    /// <summary>The ID of the run.</summary>
    public Guid? Id { get; init; }

    /// <summary>The state of the runs.</summary>
    public JobRunState? State { get; init; }

    /// <summary>Whether the runs are waiting for a retry after a failure.</summary>
    public bool? IsRetried { get; init; }

    /// <summary>The queue name.</summary>
    public string? Queue { get; init; }

    /// <summary>The exact command name or job name.</summary>
    public string? Name { get; init; }

    /// <summary>
    /// Text to find in the name, content or error, such as a customer number. The search is case-insensitive.
    /// </summary>
    public string? Text { get; init; }

    /// <summary>The tenant of the runs. Code that runs as a tenant finds only its own runs in any case.</summary>
    /// <remarks>No index has the tenant, so this search reads all runs of the selected state.</remarks>
    [JsonIgnore]
    public string? Tenant { get; init; }

    /// <summary>The batch whose items to search. They are returned in the order in which they were enqueued.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Guid? BatchId { get; init; }

    /// <summary>The ID of the last item of the previous page, in a search with a <see cref="BatchId"/>.</summary>
    /// <value>Null for the first page. Unlike <see cref="Skip"/>, it reaches every item at the same cost.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Guid? After { get; init; }

    /// <summary>The number of runs to skip, for paging.</summary>
    /// <value>0 to 10,000. Default: 0.</value>
    public int Skip { get; init; }

    /// <summary>The maximum number of runs.</summary>
    /// <value>At least 1. A search fails if it would return more than 1,000 runs. Default: 50.</value>
    public int Max { get; init; } = 50;

    /// <summary>Runs with a later <see cref="JobRun.StartAt"/> are left out.</summary>
    internal DateTimeOffset? Until { get; init; }

    /// <summary>Whether the search is one of those that together find the runs of all states.</summary>
    internal bool IsPart { get; init; }

    /// <summary>The form of <see cref="Tenant"/> that stores use.</summary>
    internal Tenant? Owner { get; init; }

    /// <summary>The name under which the <see cref="Owner"/> has stored a job with the <see cref="Name"/>.</summary>
    internal string? OwnersJob { get; init; }

    internal bool IsOldestFirst { get; init; }

    /// <summary>Whether the caller needs only the ID, version and start time of each run.</summary>
    internal bool OmitsContent { get; init; }

    internal bool IsNewestFirst =>
        IsPart || !(IsOldestFirst || State is JobRunState.Waiting or JobRunState.Running);

    /// <summary>
    /// Returns the text as it appears in JSON, which escapes letters such as ü and symbols such as +. The escapes of ü
    /// and Ü differ, so there are four forms: as given, lowercase, uppercase and title case.
    /// </summary>
    [SuppressMessage("Globalization", "CA1308", Justification = "Small letters are one of the forms.")]
    internal string[] Escape() =>
    [
        .. ((string[])
        [
            Text!,
            Text!.ToLowerInvariant(),
            Text.ToUpperInvariant(),
            CultureInfo.InvariantCulture.TextInfo.ToTitleCase(Text.ToLowerInvariant()),
        ]).Select(form => JavaScriptEncoder.Default.Encode(form).ToLowerInvariant()),
    ];

    internal bool Matches(JobRun run) =>
        (Id is null || Id == run.Id)
        && (State is null || State == run.State)
        && (IsRetried is null || IsRetried == run.IsRetried)
        && (Queue is null || Queue == run.Queue)
        && (Name is null || Name == run.Message || Name == run.Job || OwnersJob == run.Job)
        && (Owner is null || Owner.IsIn(run.Headers))
        && !(run.StartAt > Until)
        && (Text is null || HasText(run.Message, Text) || HasText(run.Job, Text) || HasText(run.Error, Text)
            || HasText(run.Content, Text) || (run.Content.Contains('\\', StringComparison.Ordinal)
                && Array.Exists(Escape(), form => HasText(run.Content, form))));

    /// <summary>Sorts the runs from several sources in search order, and returns the requested page.</summary>
    internal IReadOnlyList<JobRun> Page(IEnumerable<JobRun> runs) =>
    [
        .. (IsNewestFirst ? runs.OrderByDescending(run => run.StartAt) : runs.OrderBy(run => run.StartAt))
            .Skip(Skip).Take(Max),
    ];

    /// <summary>How many runs each source must return for <see cref="Page"/>.</summary>
    internal int Reach => (int)long.Min((long)Skip + Max, int.MaxValue);

    private static bool HasText(string? text, string part) =>
        text?.Contains(part, StringComparison.OrdinalIgnoreCase) == true;
}
