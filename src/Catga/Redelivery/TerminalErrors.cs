namespace Catga.Redelivery;

/// <summary>Decides which errors are recorded as the reply to a command.</summary>
internal static class TerminalErrors
{
    /// <summary>The error detail that marks the rejection of a key's former holder. The next may succeed.</summary>
    internal const string FormerHolder = "lostKey";

    /// <summary>Whether the result is final. Otherwise, a duplicate runs the handler again.</summary>
    /// <param name="error">The error that the handler returned; null after a success.</param>
    /// <remarks>
    /// The other errors depend on the moment or on the caller. The same message may succeed later, or from another
    /// caller.
    /// </remarks>
    internal static bool IsTerminal(CatgaError? error) =>
        error?.Code is not (CatgaErrorCodes.Unavailable or CatgaErrorCodes.TimedOut or CatgaErrorCodes.Unauthorized
            or CatgaErrorCodes.Forbidden or CatgaErrorCodes.Uninitialized or NoLeader or NotLeader or OutcomeUnknown
            or NoOwner or StateLost)
        && error?.Details?.ContainsKey(FormerHolder) != true;

    /// <summary>Whether the inbox stores an error, so that a duplicate gets it too.</summary>
    /// <param name="error">The error.</param>
    /// <param name="isDelivery">Whether a queue or a bus retries the command, and must reach the handler again.</param>
    internal static bool InboxRecords(CatgaError error, bool isDelivery) => !isDelivery && IsTerminal(error);

    // The packages for clusters define these codes. A handler returns them when a request that it has sent needed a
    // leader or an owner.
    private const string NoLeader = "catga.no_leader";
    private const string NoOwner = "catga.no_owner";
    private const string NotLeader = "catga.not_leader";
    private const string OutcomeUnknown = "catga.outcome_unknown";
    private const string StateLost = "catga.state_lost";
}
