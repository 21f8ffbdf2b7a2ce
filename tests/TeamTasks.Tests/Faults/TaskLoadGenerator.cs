using System.Collections.Concurrent;
using System.Net;
using Catga.TestKit.Waiting;
using TeamTasks.Tests.Nodes;

namespace TeamTasks.Tests.Faults;

/// <summary>
/// Members who add and complete tasks as fast as they can. If a request fails, they send it again to another node.
/// </summary>
internal sealed class TaskLoadGenerator : IAsyncDisposable
{
    private static readonly HttpStatusCode[] TryAgain =
        [HttpStatusCode.ServiceUnavailable, HttpStatusCode.GatewayTimeout];

    private readonly TeamTasksCluster _cluster;
    private readonly List<TeamMemberClient> _members = [];
    private readonly CancellationTokenSource _stopped = new();
    private Task _work = Task.CompletedTask;
    private int _repeated;

    private TaskLoadGenerator(TeamTasksCluster cluster) => _cluster = cluster;

    /// <summary>The titles of the tasks that were added successfully.</summary>
    public ConcurrentQueue<string> Added { get; } = [];

    /// <summary>The titles of the tasks that were refused, because the member had too many.</summary>
    public ConcurrentQueue<string> Refused { get; } = [];

    /// <summary>How many requests got a response that made the member retry.</summary>
    public int Repeated => Volatile.Read(ref _repeated);

    public static async Task<TaskLoadGenerator> StartAsync(TeamTasksCluster cluster, int count)
    {
        TaskLoadGenerator busy = new(cluster);
        for (int index = 0; index < count; index++)
            busy._members.Add(await TeamMemberClient.JoinAsync(cluster.Nodes[0]));
        busy._work = Task.WhenAll(busy._members.Select(busy.WorkAsync));
        return busy;
    }

    /// <summary>Waits until more tasks were added.</summary>
    public async Task ProgressAsync(int tasks)
    {
        int before = Added.Count;
        await Poll.UntilAsync(
            $"{tasks} more tasks are added", () => _work.IsCompleted || Added.Count >= before + tasks);
        if (_work.IsCompleted)
            await _work;
    }

    /// <summary>Lets each member finish the last request.</summary>
    public async Task StopAsync()
    {
        await _stopped.CancelAsync();
        await _work;
    }

    public async ValueTask DisposeAsync()
    {
        await _stopped.CancelAsync();
        await _work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (TeamMemberClient member in _members)
            member.Dispose();
        _stopped.Dispose();
    }

    private async Task WorkAsync(TeamMemberClient member)
    {
        Queue<Guid> open = [];
        for (int number = 0; !_stopped.IsCancellationRequested; number++)
        {
            string title = $"{number} of {member.Email}";
            Reply reply = await InsistAsync(node => member.AddAsync(node, title, key: title));
            if (reply.Status == HttpStatusCode.OK)
            {
                Added.Enqueue(title);
                open.Enqueue(reply.Id);
                continue;
            }

            // The member has too many open tasks. If the response to a completion was lost, its retry is a conflict.
            Assert.Equal(HttpStatusCode.Conflict, reply.Status);
            Refused.Enqueue(title);
            Guid oldest = open.Dequeue();
            Reply completed = await InsistAsync(node => member.PostAsync(node, $"/tasks/{oldest}/complete"));
            Assert.True(completed.Status is HttpStatusCode.OK or HttpStatusCode.Conflict, completed.Body);
        }
    }

    private async Task<Reply> InsistAsync(Func<TeamTasksNode, Task<Reply>> send)
    {
        int attempt = 0;
        return await Poll.UntilAsync("a node answers", async () =>
        {
            TeamTasksNode node = _cluster.Nodes[attempt++ % _cluster.Nodes.Count];
            try
            {
                Reply reply = await send(node);
                if (!TryAgain.Contains(reply.Status))
                    return reply;
                Interlocked.Increment(ref _repeated);
                return null;
            }
            catch (HttpRequestException)
            {
                return null;
            }
        });
    }
}
