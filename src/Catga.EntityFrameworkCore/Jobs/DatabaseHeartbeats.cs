using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Keeps one connection of the pool for the heartbeat, while this process has runs.</summary>
[SuppressMessage("Usage", "CA2213", Justification = "The semaphore has no handle, and is used again after a disposal.")]
internal sealed class DatabaseHeartbeats(ApplicationDatabase database) : IHeartbeatStore
{
    private readonly SemaphoreSlim _turn = new(initialCount: 1);
    private AsyncServiceScope? _scope;
    private volatile DbContext? _context;
    private int _isWanted;

    public async ValueTask PrepareAsync(CancellationToken cancellationToken)
    {
        Volatile.Write(ref _isWanted, 1);
        if (_context is null)
            await RunAsync(static _ => Task.FromResult(true), cancellationToken).ConfigureAwait(false);
    }

    public Task<IReadOnlyList<RunClaim>> BeatAsync(
        string worker, string? progress, CancellationToken cancellationToken) => RunAsync(
            async context =>
            {
                for (bool isSaved = false; !isSaved;)
                    isSaved = await TrySaveAsync(context, worker, progress, cancellationToken).ConfigureAwait(false);
                return await RunQueries.ReadClaimsAsync(context, cancellationToken).ConfigureAwait(false);
            },
            cancellationToken);

    public ValueTask RestAsync() => Interlocked.Exchange(ref _isWanted, 0) == 1 ? default : DisposeAsync();

    public async ValueTask DisposeAsync()
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            await CloseAsync().ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }

    // Other processes change the mark too, when they count a silence.
    private static async Task<bool> TrySaveAsync(
        DbContext context, string worker, string? progress, CancellationToken cancellationToken)
    {
        IReadOnlyList<long> versions = await context.Set<WorkMarkRow>()
            .Where(mark => mark.Name == worker).Select(mark => mark.Version).CreateDbCommand()
            .ReadAsync(static row => row.GetInt64(0), cancellationToken).ConfigureAwait(false);
        long version = versions.SingleOrDefault();
        (string, object?) name = (nameof(WorkMarkRow.Name), worker);
        (string, object?)[] values =
        [
            (nameof(WorkMarkRow.Progress), progress),
            (nameof(WorkMarkRow.SilentMilliseconds), 0),
            (nameof(WorkMarkRow.Version), version + 1),
        ];
        TableStatements marks = new(context, typeof(WorkMarkRow));
        DbCommand save = version == 0
            ? marks.Insert([name, .. values])
            : marks.Update(values, name, (nameof(WorkMarkRow.Version), version));
        return await save.RunAsync(cancellationToken).ConfigureAwait(false) != 0;
    }

    private async Task<T> RunAsync<T>(Func<DbContext, Task<T>> work, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_context is null)
            {
                _scope = database.Open(out DbContext context);
                await context.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
                _context = context;
            }

            return await work(_context).ConfigureAwait(false);
        }
        catch
        {
            await CloseAsync().ConfigureAwait(false);
            throw;
        }
        finally
        {
            _turn.Release();
        }
    }

    private ValueTask CloseAsync()
    {
        AsyncServiceScope? scope = _scope;
        (_scope, _context) = (null, null);
        return scope?.DisposeAsync() ?? default;
    }
}
