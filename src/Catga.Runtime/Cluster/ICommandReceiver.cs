namespace Catga.Cluster;

/// <summary>
/// Accepts commands from sources other than this process's clients, such as a file or a message broker.
/// </summary>
/// <remarks>
/// <para>
/// <c>AddMessageReceiver</c> and <c>AddCatgaCluster</c> register this service. A command runs on the leader if its
/// handler requires that, and otherwise in this process. If you resubmit it with the same ID on any node, you receive
/// the original reply and the handler does not run again. Reusing an ID with different content is rejected.
/// </para>
/// <para>
/// This is guaranteed for <c>[Transactional]</c> handlers for as long as the store retains replies. Without a
/// transaction, only a cluster node remembers its own replies, for <c>Cluster:Forwarding:ReplyWindow</c>.
/// </para>
/// </remarks>
public interface ICommandReceiver
{
    /// <summary>Runs a command once and returns its result.</summary>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="command">The command. Its type must be registered on all nodes.</param>
    /// <param name="context">
    /// The command's ID, which is the same on every attempt, and its timeout, caller and origin.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait. Without a cluster, it also cancels the handler.</param>
    /// <returns>
    /// The handler's result. <see cref="ClusterErrorCodes.NoLeader"/> means that the command did not run, and
    /// <see cref="ClusterErrorCodes.OutcomeUnknown"/> means that it may have run. Resubmit it with the same ID. A
    /// handler exception becomes <see cref="CatgaErrorCodes.HandlerFailed"/>.
    /// </returns>
    ValueTask<CatgaResult<TResponse>> ReceiveAsync<TResponse>(
        IRequest<TResponse> command, CommandContext context, CancellationToken cancellationToken = default);
}
