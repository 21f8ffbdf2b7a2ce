using System.Globalization;
using System.Text;

namespace Catga.Redelivery;

/// <summary>
/// Decides what happens when an origin repeats a command. It has no clock and no store. Each origin has one policy,
/// which is a row in docs/reference/retries.md. <c>AttemptPolicy</c> decides how often and when to retry.
/// </summary>
/// <remarks>All releases derive the same IDs.</remarks>
/// <param name="IdWithTransaction">The command ID of a retry if the handler has a transaction.</param>
/// <param name="IdWithoutTransaction">The command ID of a retry for other handlers.</param>
/// <param name="Success">What the handler's transaction stores to make a success take effect once.</param>
/// <param name="FinalErrors">The errors after which the origin does not retry.</param>
/// <param name="RefusesLateSuccess">Whether a success after the origin's cancellation counts as canceled.</param>
internal sealed record RedeliveryPolicy(
    RetryId IdWithTransaction,
    RetryId IdWithoutTransaction,
    SuccessRecordKind Success,
    FinalErrorRule FinalErrors,
    bool RefusesLateSuccess = true)
{
    /// <summary>A client, another node or a custom source, which chooses the ID and decides whether to retry.</summary>
    internal static RedeliveryPolicy Sender { get; } = new(
        RetryId.Same, RetryId.Same, SuccessRecordKind.Reply, FinalErrorRule.SenderDecides, RefusesLateSuccess: false);

    /// <summary>A command from a broker. Without a transaction, a leader caches the failure under its ID.</summary>
    internal static RedeliveryPolicy Broker { get; } =
        new(RetryId.Same, RetryId.OfMessageAttempt, SuccessRecordKind.Reply, FinalErrorRule.Permanent);

    /// <summary>An event for one handler, from the outbox or a broker.</summary>
    internal static RedeliveryPolicy Event { get; } = Broker with { IdWithoutTransaction = RetryId.Random };

    /// <summary>An enqueued command, or a timer, delayed command or job.</summary>
    internal static RedeliveryPolicy Queue { get; } =
        new(RetryId.OfRunAttempt, RetryId.OfRunAttempt, SuccessRecordKind.Run, FinalErrorRule.Refusals);

    /// <summary>A run for an owner. A failed attempt may have committed there, so the retry must find it.</summary>
    internal static RedeliveryPolicy QueueForOwner { get; } =
        Queue with { IdWithTransaction = RetryId.Same, IdWithoutTransaction = RetryId.Same };

    /// <summary>A message in a queue. Other processes can deliver it directly, and look only for its reply.</summary>
    internal static RedeliveryPolicy QueuedMessage { get; } =
        QueueForOwner with { Success = SuccessRecordKind.RunAndReply };

    /// <summary>Returns the command ID of an attempt.</summary>
    /// <param name="id">The ID of the message or the run.</param>
    /// <param name="failures">How many attempts have failed. An attempt that crashed is repeated with its ID.</param>
    /// <param name="hasTransaction">Whether the handler has a transaction.</param>
    /// <param name="now">The current time, which only a random ID needs.</param>
    internal Guid IdOf(Guid id, int failures, bool hasTransaction, DateTimeOffset now = default) =>
        (hasTransaction ? IdWithTransaction : IdWithoutTransaction) switch
        {
            RetryId.Random => Guid.CreateVersion7(now),
            RetryId.OfMessageAttempt when failures > 0 => AttemptIds.Of(id, failures),
            RetryId.OfRunAttempt when failures > 0 =>
                AttemptIds.Of(Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{failures} {id}"))),
            _ => id,
        };

    /// <summary>Whether a transaction stores the reply to a success.</summary>
    /// <param name="endsRun">Whether the transaction can complete the command's run.</param>
    internal bool RecordsSuccess(bool endsRun) => !endsRun || Success != SuccessRecordKind.Run;

    /// <summary>Whether a transaction stores an error. Otherwise, the command can run again.</summary>
    /// <param name="error">The error.</param>
    /// <param name="mayHaveRun">Whether an earlier attempt may still run, and so must find this error.</param>
    /// <param name="isDelivery">Whether a queue or a bus retries the command, and must reach the handler again.</param>
    internal static bool TransactionRecords(CatgaError error, bool mayHaveRun, bool isDelivery) =>
        mayHaveRun && TerminalErrors.InboxRecords(error, isDelivery);

    /// <summary>Whether the cached reply of a handler without a transaction is valid for later sends.</summary>
    /// <param name="error">The error; null after a success. An exception on another node arrives as an error.</param>
    internal static bool IsReusable(CatgaError? error) =>
        TerminalErrors.IsTerminal(error) && error?.Code != CatgaErrorCodes.HandlerFailed;

    /// <summary>Whether an error ends the retries. A conflict says nothing about the next attempt.</summary>
    internal bool IsFinal(CatgaError error) => FinalErrors switch
    {
        FinalErrorRule.Permanent => error.Code == CatgaErrorCodes.Permanent,
        FinalErrorRule.Refusals =>
            error.Code == CatgaErrorCodes.Permanent || (IsReusable(error) && error.Code != CatgaErrorCodes.Conflict),
        _ => false,
    };

    /// <summary>Whether an exception ends the retries. Of several, each one must be permanent.</summary>
    internal bool IsFinal(Exception thrown) => thrown switch
    {
        AggregateException several => several.InnerExceptions.Count > 0 && several.InnerExceptions.All(IsFinal),
        _ => thrown is CatgaException { Error: { Code: CatgaErrorCodes.Permanent } error } && IsFinal(error),
    };
}

/// <summary>The command ID of a retry.</summary>
internal enum RetryId
{
    /// <summary>The ID of the first attempt.</summary>
    Same,

    /// <summary>An ID derived from the message ID and the number of failures.</summary>
    OfMessageAttempt,

    /// <summary>An ID derived from the run ID and the number of failures.</summary>
    OfRunAttempt,

    /// <summary>A new ID for every attempt, including the first.</summary>
    Random,
}

/// <summary>What a transaction stores with the changes of a successful handler.</summary>
internal enum SuccessRecordKind
{
    Reply,

    /// <summary>The completion of the run, or the reply if the transaction cannot complete the run.</summary>
    Run,

    RunAndReply,
}

/// <summary>The errors after which an origin does not retry.</summary>
internal enum FinalErrorRule
{
    /// <summary>Catga returns every error, and does not retry.</summary>
    SenderDecides,

    /// <summary>Only <see cref="CatgaErrorCodes.Permanent"/>.</summary>
    Permanent,

    /// <summary>Every error that does not depend on the moment or the caller, including custom codes.</summary>
    Refusals,
}
