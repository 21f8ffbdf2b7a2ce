using Catga.Cluster;
using Catga.Startup;
using Catga.Store.Inboxes;
using Catga.Store.Machine;

namespace Catga.Store;

/// <summary>Decides how much of <see cref="StoreOptions.MaxStoreBytes"/> a call can use.</summary>
/// <remarks>
/// The last tenth is reserved, so that a full store can be emptied. Consumers of the outbox have no limit, because
/// messages can leave the store only after their work is done. Only new entries are barred from the reserve, not new
/// bytes: canceling an order makes its entry longer, but adds none.
/// </remarks>
internal sealed class StoreCapacity(
    IOptions<StoreOptions> options, CommandScope commands, StoreStateMachine machine, RuntimeWarnings? warnings = null)
{
    /// <summary>The share of the store that transactions with new entries can use.</summary>
    internal const double OrdinaryShare = 0.9;

    private readonly StoreOptions _options = options.Value;

    /// <summary>Returns the store's maximum size in bytes after the current call, which may add entries.</summary>
    internal long GetLimit(bool addsEntries) => commands.ServesOutbox ? long.MaxValue
        : addsEntries ? (long)(_options.MaxStoreBytes * OrdinaryShare)
        : _options.MaxStoreBytes;

    /// <summary>Creates the record of a reply to the message that the current call has handled.</summary>
    /// <remarks>
    /// Replies to clients are stored for the whole window. Replies to consumers of the outbox have their own limited
    /// space, because there are many of them, and a repeat arrives soon or never.
    /// </remarks>
    internal RecordedReply CreateReply(byte[] key, byte[] digest, byte[] reply)
    {
        if (ReplyTable.CostOfClients(machine.State) > _options.MaxStoreBytes / 3)
        {
            warnings?.Warn(
                WarningCode.RepliesFillStore,
                "Recorded replies to commands with an ID use more than a third of Catga:Store:MaxStoreBytes, and a "
                + "full store rejects such commands. Each reply stays for Catga:Store:ReplyWindow. Shorten that "
                + "window, return smaller responses, or raise the limit.");
        }

        return new()
        {
            Kind = commands.ServesOutbox ? ReplyKind.Consumer : ReplyKind.Client,
            Key = key,
            Digest = digest,
            Reply = reply,
            Window = _options.ReplyWindow,
            MaxBytes = commands.ServesOutbox ? _options.InternalReplyBytes : long.MaxValue,
        };
    }
}
