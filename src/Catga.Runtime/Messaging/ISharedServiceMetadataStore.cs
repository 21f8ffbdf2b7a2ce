namespace Catga.Messaging;

/// <summary>Lets the applications of one service, such as a web project and a worker, agree on names.</summary>
internal interface ISharedServiceMetadataStore
{
    /// <summary>Whether this process shares the records. If not, it must call no other method.</summary>
    Task<bool> AreSharedAsync(CancellationToken cancellationToken);

    /// <summary>Returns the name that was proposed first for a purpose; null if none was proposed yet.</summary>
    Task<string?> AgreeAsync(string purpose, string? proposal, CancellationToken cancellationToken);

    /// <summary>Replaces the entries of an application in one list.</summary>
    /// <returns>The entries that other applications have with the same keys.</returns>
    Task<SharedServiceMetadataEntry[]> ReplaceAsync(
        string list,
        string application,
        IEnumerable<(string Key, string Value)> entries,
        CancellationToken cancellationToken);

    /// <summary>Returns the entries that all applications have with a key.</summary>
    Task<SharedServiceMetadataEntry[]> FindAsync(string list, string key, CancellationToken cancellationToken);
}

/// <summary>An entry that one application recorded at its last startup.</summary>
internal sealed record SharedServiceMetadataEntry(string Application, string Key, string Value)
{
    /// <summary>Whether the application that has just replaced its entries has another value.</summary>
    internal bool Differs { get; init; }
}
