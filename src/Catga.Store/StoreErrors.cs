using Catga.Cluster;
using Catga.Raft;
using Catga.Raft.Hosting;
using Catga.Store.Inboxes;
using Catga.Store.State;

namespace Catga.Store;

/// <summary>Creates the errors of the store.</summary>
internal static class StoreErrors
{
    internal static CatgaError OutcomeUnknown() => new(
        ClusterErrorCodes.OutcomeUnknown,
        "The change was sent to the cluster, but it is not known whether it was saved. It was saved either completely "
        + "or not at all.");

    internal static CatgaError TooLarge(string what, long size, long limit, string option) => new(
        ClusterErrorCodes.TooLarge,
        $"{what} is too large: its size is {size}, and StoreOptions.{option} allows {limit}. Nothing was written.");

    internal static CatgaError Conflict(string key) => CatgaError.Conflict(
        $"Another transaction changed the entry '{key}' after this transaction read it.");

    internal static CatgaError StoreFull(StoreState state, long limit) => CatgaError.Unavailable(
        $"The store is full: it uses {state.Cost} bytes, and this transaction can increase this to {limit}. "
        + $"{AdviseOnSpace(state)}, or raise StoreOptions.MaxStoreBytes.");

    /// <summary>Returns the best way to free space, as the beginning of a sentence.</summary>
    internal static string AdviseOnSpace(StoreState state) =>
        ReplyTable.CostOfClients(state) > state.Cost / 2
            ? "Most of it holds recorded replies. Shorten StoreOptions.ReplyWindow"
        : state[StoreTable.Dead].Cost > state[StoreTable.Entries].Cost
            ? "Dead letters use more of it than entries. Retry or discard them"
        : "Delete entries";

    internal static CatgaError OutboxFull(int count, long capacity) => CatgaError.Unavailable(
        $"The outbox is full: it contains {count} messages, and StoreOptions.OutboxCapacity allows {capacity}.");

    /// <summary>No other error of the store has the code <see cref="CatgaErrorCodes.Invalid"/>.</summary>
    internal static CatgaError DuplicateMessage(Guid messageId) =>
        CatgaError.Invalid($"The message {messageId} is already in the outbox.");

    internal static CatgaError Fenced(long token, long newest) => new(
        CatgaErrorCodes.Fenced,
        $"The fencing token {new FencingToken(token)} is too old: another relay uses {new FencingToken(newest)}.");

    internal static CatgaError Refused(Refusal refusal) => refusal.Reason switch
    {
        RefusalReason.TooLarge => new CatgaError(
            ClusterErrorCodes.TooLarge,
            "The change is larger than RaftHostOptions.MaxCommandBytes allows. Nothing was written."),
        RefusalReason.StateLost => ClusterErrors.StateLost(),
        _ => CatgaError.Unavailable(
            $"The cluster cannot save changes at the moment ({refusal.Reason}). Nothing was written."),
    };
}
