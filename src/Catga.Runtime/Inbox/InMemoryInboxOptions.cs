namespace Catga.Inbox;

/// <summary>Options for the in-memory inbox.</summary>
public sealed class InMemoryInboxOptions
{
    /// <summary>How long a reply is stored. A duplicate that arrives later is handled as a new message.</summary>
    /// <value>Greater than zero. Default: 1 day.</value>
    public TimeSpan Window { get; set; } = TimeSpan.FromDays(1);

    /// <summary>
    /// The maximum number of stored replies. Beyond this limit, the oldest reply is removed, even if it is still within
    /// the window.
    /// </summary>
    /// <value>At least 1. Default: 100,000.</value>
    public int Capacity { get; set; } = 100_000;
}
