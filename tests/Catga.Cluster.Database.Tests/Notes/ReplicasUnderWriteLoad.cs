using System.Collections.Concurrent;
using System.Globalization;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.EntityFrameworkCore;

namespace Catga.Cluster.Database.Tests.Notes;

/// <summary>Two replicas with a database of their own, and clients that write notes as fast as they can.</summary>
internal sealed class ReplicasUnderWriteLoad : IAsyncDisposable
{
    private const int Clients = 4;

    private readonly string _connection;
    private readonly InProcessReplicaCluster _replicas;
    private readonly ConcurrentQueue<string> _confirmed = [];
    private readonly List<long> _terms = [];
    private readonly CancellationTokenSource _finished = new();
    private readonly Task[] _clients;
    private int _errors;

    private ReplicasUnderWriteLoad(string connection, InProcessReplicaCluster replicas)
    {
        (_connection, _replicas) = (connection, replicas);
        _clients = [.. Enumerable.Range(0, Clients).Select(WriteAsync)];
    }

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    /// <summary>Whether one of the nodes leads.</summary>
    public bool HasLeader => _replicas.Nodes.Any(node => InProcessReplicaCluster.CoordinatorOf(node).IsLeader);

    public static async Task<ReplicasUnderWriteLoad> StartAsync(PostgresServer server)
    {
        string connection =
            $"{server.Connection};Database=notes_{Guid.NewGuid():N};Timeout=5;Command Timeout=5";
        await using (NoteContext database = NoteContext.Open(DatabaseKind.Postgres, connection))
            await database.Database.EnsureCreatedAsync(TestToken);
        return new ReplicasUnderWriteLoad(
            connection, await InProcessReplicaCluster.StartAsync(DatabaseKind.Postgres, connection, usesRealTime: true));
    }

    /// <summary>Waits until a node leads and more notes are written.</summary>
    public async Task ProgressAsync()
    {
        int before = _confirmed.Count;
        await Poll.UntilAsync("notes are written", () => _confirmed.Count > before + 20);
        _terms.Add((await _replicas.LeaderAsync()).Status.Term);
    }

    /// <summary>Stops the load, and compares the database with the responses.</summary>
    public async Task JudgeAsync()
    {
        await _finished.CancelAsync();
        await Task.WhenAll(_clients);
        await using NoteContext database = NoteContext.Open(DatabaseKind.Postgres, _connection);
        Note[] notes = await database.Notes.OrderBy(note => note.Id).ToArrayAsync(TestToken);
        TestContext.Current.SendDiagnosticMessage(
            "{0} notes confirmed, {1} saved, {2} terms, {3} answers with an error",
            _confirmed.Count, notes.Length, notes.DistinctBy(note => note.Term).Count(), _errors);
        Assert.Equal(notes.Length, notes.DistinctBy(note => note.Text).Count());
        Assert.Empty(_confirmed.Except(notes.Select(note => note.Text)));

        // The database numbers the notes. A write of a former leader after the next one had begun would stand out.
        Assert.Equal(notes.Select(note => note.Term).Order(), notes.Select(note => note.Term));
        Assert.Equal(_terms.Order(), _terms);
    }

    public async ValueTask DisposeAsync()
    {
        await _finished.CancelAsync();
        await Task.WhenAll(_clients).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _replicas.DisposeAsync();
        _finished.Dispose();
    }

    private async Task WriteAsync(int client)
    {
        for (int number = 0; !_finished.IsCancellationRequested; number++)
        {
            string text = string.Create(CultureInfo.InvariantCulture, $"{client}-{number}");
            try
            {
                if ((await _replicas.WriteAsync((client + number) % 2, text, TestToken)).IsSuccess)
                    _confirmed.Enqueue(text);
                else
                    Interlocked.Increment(ref _errors);
            }
            catch (Exception) when (!TestToken.IsCancellationRequested)
            {
                Interlocked.Increment(ref _errors);
            }
        }
    }
}
