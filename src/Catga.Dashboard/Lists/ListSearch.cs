using System.Globalization;
using Catga.Tenancy;

namespace Catga.Dashboard.Lists;

/// <summary>The search criteria. Null matches any value.</summary>
internal sealed record ListSearch
{
    private const int MaxTextLength = 500;

    private const string TenantPrefix = "tenant:";

    private static readonly string[] Parameters = ["state", "text", "queue", "name", "id", "batch", "from"];

    public ItemState? State { get; init; }

    /// <summary>A part of the name, the content or the error; or the id.</summary>
    public string? Text { get; init; }

    /// <summary>The queue of a run; empty for that of the leader.</summary>
    public string? Queue { get; init; }

    /// <summary>The whole name of a command or a job.</summary>
    public string? Name { get; init; }

    public Guid? Id { get; init; }

    /// <summary>The batch whose items are searched.</summary>
    public Guid? Batch { get; init; }

    /// <summary>The value of <see cref="SearchResultPage.After"/>; null for the first page.</summary>
    public Guid? After { get; init; }

    /// <summary>The tenant, for which an operator types <c>tenant:north</c> as the text.</summary>
    public Tenant? Tenant { get; init; }

    /// <summary>The value of <see cref="SearchResultPage.Next"/>; 0 for the first page.</summary>
    public long From { get; init; }

    /// <summary>Parses a search. Any error rejects it, because a bulk action would otherwise change too much.</summary>
    public static CatgaResult<ListSearch> Read(IQueryCollection query, TenantDeclaration? tenants)
    {
        if (query.Keys.FirstOrDefault(key => !Parameters.Contains(key) || query[key].Count > 1) is { } unknown)
            return CatgaError.Invalid($"The parameter '{unknown}' is unknown or is specified more than once.");

        (string? state, string? text, string? id, string? from) =
            (query["state"], query["text"], query["id"], query["from"]);
        ListSearch search = new()
        {
            State = ParseName<ItemState>(state),
            Text = string.IsNullOrWhiteSpace(text) ? null : text.Trim(),
            Queue = query["queue"],
            Name = query["name"],
            Id = Guid.TryParse(id, out Guid parsed) ? parsed : null,
            Batch = Guid.TryParse(query["batch"], out parsed) ? parsed : null,
            After = Guid.TryParse(from, out parsed) ? parsed : null,
            From = long.TryParse(from ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out long at) ? at
                : Guid.TryParse(from, out _) ? 0
                : -1,
        };
        return search switch
        {
            { State: null } when state is not (null or "all") => CatgaError.Invalid($"There is no state '{state}'."),
            { Id: null } when id is not null => CatgaError.Invalid($"'{id}' is not a valid ID."),
            { Batch: null } when query.ContainsKey("batch") => CatgaError.Invalid("The batch ID is not valid."),
            { From: < 0 } => CatgaError.Invalid($"'{from}' is not a valid offset."),
            { Text.Length: > MaxTextLength } => CatgaError.Invalid($"Search for at most {MaxTextLength} characters."),
            { Text: { } typed } when tenants is not null
                && typed.StartsWith(TenantPrefix, StringComparison.OrdinalIgnoreCase) =>
                search with { Text = null, Tenant = new(tenants.Header, typed[TenantPrefix.Length..].TrimStart()) },
            _ => search,
        };
    }

    /// <summary>Finds a value by its name. <c>Enum.TryParse</c> would also accept numbers and lists.</summary>
    public static T? ParseName<T>(string? name)
        where T : struct, Enum =>
        Enum.GetValues<T>().Cast<T?>()
            .FirstOrDefault(value => string.Equals(value.ToString(), name, StringComparison.OrdinalIgnoreCase));
}
