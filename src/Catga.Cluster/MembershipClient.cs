using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Cluster.Engines;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.Membership;
using Catga.Cluster.Operations;
using Catga.Raft.Hosting.Security;
using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster;

/// <summary>
/// Lists and changes cluster members from a program that is not a node, such as a command-line tool for operators.
/// </summary>
public sealed class MembershipClient : IDisposable
{
    // A new node may have to receive a lot of data before it becomes a voter.
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(3);

    private readonly string _node;
    private readonly HttpCommandTransport _transport;

    /// <summary>Creates a client. It connects when you call a method.</summary>
    /// <param name="node">The address of any node of the cluster, such as <c>http://node1:5000</c>.</param>
    /// <param name="secret">
    /// The value of <c>Cluster:Secret</c>, or null to use the secret shared by the current user's nodes on this
    /// machine.
    /// </param>
    /// <param name="handler">
    /// The HTTP handler that sends the requests, for example with a certificate. Default: a new handler.
    /// </param>
    public MembershipClient(Uri node, string? secret = null, HttpMessageHandler? handler = null)
    {
        ArgumentNullException.ThrowIfNull(node);
        _node = Endpoints.Format(node);
        _transport = new HttpCommandTransport(
            new SingleClient(handler ?? new SocketsHttpHandler
            {
                UseProxy = false,
                ConnectCallback = FailFastTcpConnector.Default.OpenStreamAsync,
            }),
            new RequestSigner(secret ?? PerUserClusterSecretFile.Read(PerUserClusterSecretFile.DefaultFolder)),
            Options.Create(new RaftClusterConfiguration()),
            TimeProvider.System);
    }

    /// <summary>Creates a client that uses the connections of this process's node. Do not dispose of it.</summary>
    internal MembershipClient(string node, HttpCommandTransport transport) => (_node, _transport) = (node, transport);

    /// <summary>Gets the members known to the node.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The members, or an error that explains why the node did not respond.</returns>
    public ValueTask<CatgaResult<IReadOnlyList<ClusterMember>>> GetMembersAsync(
        CancellationToken cancellationToken = default) => SendAsync(new ListMembers(), cancellationToken);

    /// <summary>Gets the node's status. The request times out after three seconds.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The status, or an error that explains why the node did not respond.</returns>
    public ValueTask<CatgaResult<NodeStatus>> GetStatusAsync(CancellationToken cancellationToken = default) =>
        SendAsync(
            GetNodeStatus.Name,
            JsonSerializer.SerializeToUtf8Bytes(new GetNodeStatus(), OperationsJson.Default.GetNodeStatus),
            OperationsJson.Default.NodeStatus,
            StatusTimeout,
            cancellationToken);

    /// <summary>Adds a node. See <see cref="IClusterMembership.AddAsync"/>.</summary>
    /// <param name="endpoint">The address of the new node.</param>
    /// <param name="cancellationToken">Cancels the wait, but not necessarily the change.</param>
    /// <returns>The members after the change, or an error.</returns>
    public ValueTask<CatgaResult<IReadOnlyList<ClusterMember>>> AddAsync(
        string endpoint, CancellationToken cancellationToken = default) =>
        SendAsync(new ListMembers(MemberChange.Add, endpoint), cancellationToken);

    /// <summary>Removes a member. See <see cref="IClusterMembership.RemoveAsync"/>.</summary>
    /// <param name="nodeId">The name of the member.</param>
    /// <param name="cancellationToken">Cancels the wait, but not necessarily the change.</param>
    /// <returns>The members after the change, or an error.</returns>
    public ValueTask<CatgaResult<IReadOnlyList<ClusterMember>>> RemoveAsync(
        string nodeId, CancellationToken cancellationToken = default) =>
        SendAsync(new ListMembers(MemberChange.Remove, nodeId), cancellationToken);

    /// <summary>Closes the connection.</summary>
    public void Dispose() => _transport.Dispose();

    private ValueTask<CatgaResult<IReadOnlyList<ClusterMember>>> SendAsync(
        ListMembers request, CancellationToken cancellationToken) =>
        SendAsync(
            ListMembers.Name,
            JsonSerializer.SerializeToUtf8Bytes(request, MembershipJson.Default.ListMembers),
            MembershipJson.Default.IReadOnlyListClusterMember,
            ChangeTimeout,
            cancellationToken);

    private async ValueTask<CatgaResult<TAnswer>> SendAsync<TAnswer>(
        string message,
        byte[] body,
        JsonTypeInfo<TAnswer> answerType,
        TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        ForwardedCommand command = new()
        {
            CommandId = Guid.CreateVersion7(),
            Message = message,
            Body = body,
            Timeout = timeout,
            IsForThisNode = true,
        };
        ForwardedCommandResponse answer =
            await _transport.SendAsync(_node, command, timeout, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return answer is { Outcome: ForwardedOutcome.Succeeded, Value: { } value }
            ? CatgaResult.Success(JsonSerializer.Deserialize(value.Span, answerType)!)
            : answer.Error!;
    }

    private sealed class SingleClient(HttpMessageHandler handler) : IHttpClientFactory
    {
        public HttpClient CreateClient(string name) => new(handler);
    }
}
