namespace Catga.Cluster;

/// <summary>Creates cluster errors.</summary>
public static class ClusterErrors
{
    private const string NothingDone = " Nothing was done; try again.";
    private const string NotRun = " The handler did not run.";

    /// <summary>This node is not the leader. Nothing was done.</summary>
    /// <param name="leaderEndpoint">The address of the leader; null when no leader is known.</param>
    /// <returns>An error with the code <see cref="ClusterErrorCodes.NotLeader"/>.</returns>
    public static CatgaError NotLeader(string? leaderEndpoint) =>
        new(ClusterErrorCodes.NotLeader, $"This node is not the leader. Leader: {leaderEndpoint ?? "none"}");

    /// <summary>No leader was found in time. Nothing was done.</summary>
    /// <param name="why">The reason, as a complete sentence.</param>
    /// <returns>An error with the code <see cref="ClusterErrorCodes.NoLeader"/>.</returns>
    public static CatgaError NoLeader(string why = "No leader is elected.") =>
        new(ClusterErrorCodes.NoLeader, why + NothingDone);

    /// <summary>No node owns the key of the request. Nothing was done.</summary>
    /// <param name="why">The reason, as a complete sentence.</param>
    /// <returns>An error with the code <see cref="ClusterErrorCodes.NoOwner"/>.</returns>
    public static CatgaError NoOwner(string why) => new(ClusterErrorCodes.NoOwner, why + NotRun);

    /// <summary>The command may or may not have been executed.</summary>
    /// <param name="commandId">The ID of the command.</param>
    /// <param name="why">The reason, as a complete sentence.</param>
    /// <returns>An error with the code <see cref="ClusterErrorCodes.OutcomeUnknown"/>.</returns>
    public static CatgaError OutcomeUnknown(Guid commandId, string why) =>
        new(ClusterErrorCodes.OutcomeUnknown, $"{why} It is unknown whether command {commandId} was executed.");

    /// <summary>Too many nodes have lost their data. Nothing was done.</summary>
    /// <returns>An error with the code <see cref="ClusterErrorCodes.StateLost"/>.</returns>
    public static CatgaError StateLost() => new(
        ClusterErrorCodes.StateLost,
        "Too many nodes of the cluster have lost their data. An operator must restore a backup or recover a node.");

    /// <summary>This node has no handler for the message. Nothing was done.</summary>
    /// <param name="name">The name of the message.</param>
    /// <returns>An error with the code <see cref="ClusterErrorCodes.UnknownMessage"/>.</returns>
    public static CatgaError UnknownMessage(string name) => new(
        ClusterErrorCodes.UnknownMessage,
        $"This node has no handler for a request named '{name}'. Check that all nodes run the same version.");

    /// <summary>A size limit was exceeded. Nothing was done.</summary>
    /// <param name="what">The item that is too large.</param>
    /// <param name="limitBytes">The limit, in bytes.</param>
    /// <param name="setting">The setting that contains the limit.</param>
    /// <returns>An error with the code <see cref="ClusterErrorCodes.TooLarge"/>.</returns>
    public static CatgaError TooLarge(string what, long limitBytes, string setting) => new(
        ClusterErrorCodes.TooLarge, $"{what} is larger than {limitBytes} bytes, which is the limit of {setting}.");

    /// <summary>A message has the same ID as an earlier one, but different content. Nothing was done.</summary>
    /// <param name="message">The name of the message.</param>
    /// <returns>An error with the code <see cref="ClusterErrorCodes.IdReused"/>.</returns>
    public static CatgaError IdReused(string message) => new(
        ClusterErrorCodes.IdReused,
        $"{message} was sent before with the same ID and different content. Use a new ID for a new message. A member "
        + "whose default changes, such as DateTime.UtcNow, also causes this.");

    /// <summary>The command has taken effect, but its response cannot be read. The reason is a sentence.</summary>
    internal static CatgaError UnreadableReply(string why) => new(
        ClusterErrorCodes.UnreadableReply, $"The command has taken effect, so do not send it with a new ID. {why}");

    /// <summary>Returns the reason in the message of <see cref="NoLeader"/> or <see cref="NoOwner"/>.</summary>
    internal static string ReasonIn(string message) =>
        message.Replace(NothingDone, "", StringComparison.Ordinal).Replace(NotRun, "", StringComparison.Ordinal);
}

/// <summary>The cluster error codes, which supplement <see cref="CatgaErrorCodes"/>. They never change.</summary>
public static class ClusterErrorCodes
{
    /// <summary>This node is not the leader. Nothing was done.</summary>
    public const string NotLeader = "catga.not_leader";

    /// <summary>No leader was found in time. Nothing was done, and you can try again.</summary>
    public const string NoLeader = "catga.no_leader";

    /// <summary>No node owns the key of the request, such as a device that is offline. Nothing was done.</summary>
    public const string NoOwner = "catga.no_owner";

    /// <summary>
    /// The command may or may not have been executed. Send it again with the same ID, or check the data.
    /// </summary>
    public const string OutcomeUnknown = "catga.outcome_unknown";

    /// <summary>Too many nodes have lost their data, and an operator must intervene. Nothing was done.</summary>
    public const string StateLost = "catga.state_lost";

    /// <summary>The leader has no handler for this message, or for this release of it. Nothing was done.</summary>
    public const string UnknownMessage = "catga.unknown_message";

    /// <summary>The message or its data exceeds a size limit. Nothing was done.</summary>
    public const string TooLarge = "catga.too_large";

    /// <summary>A message has the same ID as an earlier one, but different content. Nothing was done.</summary>
    public const string IdReused = "catga.id_reused";

    /// <summary>The command has succeeded, but this release of the application cannot read its response.</summary>
    public const string UnreadableReply = "catga.unreadable_reply";
}
