using Catga.Raft.Hosting;

namespace Catga.Store;

/// <summary>Limits for the replicated store. The leader's values apply, so use the same values on all nodes.</summary>
public sealed class StoreOptions
{
    /// <summary>The maximum size of a key, in UTF-8 bytes.</summary>
    /// <value>1 to 65,536. Default: 1,024.</value>
    public int MaxKeyBytes { get; set; } = 1_024;

    /// <summary>The maximum size of a serialized value, in bytes.</summary>
    /// <value>At least 1. Default: 524,288 (512 KiB).</value>
    public int MaxValueBytes { get; set; } = 512 * 1024;

    /// <summary>
    /// The maximum size of a transaction, in bytes. This includes the keys that it reads, its changes, its messages and
    /// its reply.
    /// </summary>
    /// <value>At least 1, at most <c>RaftHostOptions.MaxCommandBytes</c>. Default: 1,000,000.</value>
    public int MaxTransactionBytes { get; set; } = 1_000_000;

    /// <summary>The maximum number of entries that a transaction can scan. The store rereads them at commit.</summary>
    /// <value>At least 1. Default: 10,000.</value>
    public int MaxScannedEntries { get; set; } = 10_000;

    /// <summary>
    /// The maximum memory that the store can use, in bytes, including messages, dead letters and recorded replies. The
    /// last 10% is reserved for transactions that add no entries, so that you can delete entries in a full store.
    /// </summary>
    /// <value>At least 1 MiB. Default: 536,870,912 (512 MiB).</value>
    public long MaxStoreBytes { get; set; } = 512L * 1024 * 1024;

    /// <summary>The maximum number of attempts for a transaction that conflicts with others.</summary>
    /// <value>1 to 100. Default: 8.</value>
    public int MaxAttempts { get; set; } = 8;

    /// <summary>
    /// How long conflicting transactions wait for a handler that runs again after a conflict. A slower handler gets no
    /// turn, and can conflict again.
    /// </summary>
    /// <value>At most 1 hour. Zero disables turns. Default: 100 ms.</value>
    public TimeSpan MaxTurnDuration { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The maximum number of pending messages in the outbox.</summary>
    /// <value>At least 1. Default: 100,000.</value>
    public int OutboxCapacity { get; set; } = 100_000;

    /// <summary>
    /// How long the inbox retains a reply. A duplicate that arrives later is handled as a new message.
    /// </summary>
    /// <value>Greater than zero. Default: 1 day.</value>
    public TimeSpan ReplyWindow { get; set; } = TimeSpan.FromDays(1);

    /// <summary>The maximum size of a recorded reply, in bytes.</summary>
    /// <value>At least 1. Default: 65,536 (64 KiB).</value>
    public int MaxReplyBytes { get; set; } = 64 * 1024;

    /// <summary>
    /// How much memory the replies to forwarded commands can use, in bytes. The replies to consumers of the outbox have
    /// the same limit. When there are more, the oldest are removed.
    /// </summary>
    /// <value>A tenth of <see cref="MaxStoreBytes"/>. Tests use a lower value.</value>
    internal long InternalReplyBytes
    {
        get => field > 0 ? field : MaxStoreBytes / 10;
        set;
    }
}

/// <summary>Checks the options when the application starts.</summary>
internal sealed class StoreOptionsValidator(IOptions<RaftHostOptions> host) : IValidateOptions<StoreOptions>
{
    public ValidateOptionsResult Validate(string? name, StoreOptions options)
    {
        ValidateOptionsResultBuilder result = new();
        Check(nameof(options.MaxKeyBytes), options.MaxKeyBytes, min: 1, max: 65_536);
        Check(nameof(options.MaxValueBytes), options.MaxValueBytes, min: 1);
        Check(nameof(options.MaxTransactionBytes), options.MaxTransactionBytes, min: 1);
        Check(nameof(options.MaxScannedEntries), options.MaxScannedEntries, min: 1);
        Check(nameof(options.MaxStoreBytes), options.MaxStoreBytes, min: 1024 * 1024);
        Check(nameof(options.MaxAttempts), options.MaxAttempts, min: 1, max: 100);
        Check(nameof(options.OutboxCapacity), options.OutboxCapacity, min: 1);
        Check(nameof(options.MaxReplyBytes), options.MaxReplyBytes, min: 1);
        if (options.ReplyWindow <= TimeSpan.Zero)
            result.AddError($"StoreOptions.ReplyWindow must be more than zero, but is {options.ReplyWindow}.");
        if (options.MaxTurnDuration < TimeSpan.Zero || options.MaxTurnDuration > TimeSpan.FromHours(1))
            result.AddError($"StoreOptions.MaxTurnDuration must be zero to 1 hour, but is {options.MaxTurnDuration}.");
        if (GetMaxCommandBytes() is var limit && options.MaxTransactionBytes > limit)
        {
            result.AddError(
                $"StoreOptions.MaxTransactionBytes is {options.MaxTransactionBytes}, but a transaction is a single log "
                + $"entry, and RaftHostOptions.MaxCommandBytes allows {limit}. Change one of the two options.");
        }

        return result.Build();

        void Check(string option, long value, long min, long max = long.MaxValue)
        {
            if (value < min || value > max)
            {
                string range = max == long.MaxValue ? $"at least {min}" : $"{min} to {max}";
                result.AddError($"StoreOptions.{option} must be {range}, but is {value}.");
            }
        }
    }

    private int GetMaxCommandBytes()
    {
        try
        {
            return host.Value.MaxCommandBytes;
        }
        catch (OptionsValidationException)
        {
            return int.MaxValue; // The options of the log are invalid. Their own validator reports this.
        }
    }
}
