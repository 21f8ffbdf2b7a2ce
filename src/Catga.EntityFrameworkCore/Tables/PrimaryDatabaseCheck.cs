using System.Collections.Concurrent;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Checks whether a handler uses the tables that the relay and the jobs of this process read.</summary>
/// <remarks>
/// An application can give each tenant a database or a schema. Different connection strings can also lead to the same
/// tables, so a temporary probe row is used to compare them.
/// </remarks>
internal sealed class PrimaryDatabaseCheck(
    ApplicationDatabase database,
    IEnumerable<ProcessPart> parts,
    IOptions<EntityFrameworkOptions> options)
{
    // The cache is bounded, because a rotating password produces ever new connection strings.
    private const int MaxCacheEntries = 10_000;

    private readonly ConcurrentDictionary<((string?, IModel) Place, bool AtCommit), bool> _knownDatabases = new();
    private readonly bool _hasJobs = parts.Any(part => part.Kind == ProcessPartKind.Jobs);

    /// <summary>Whether this process publishes messages. Otherwise, others can do it for each database.</summary>
    internal bool HasRelay { get; } = parts.Any(part => part.Kind == ProcessPartKind.Relay);

    /// <summary>Whether this process has background work. Otherwise, it does not compare databases.</summary>
    internal bool IsEnabled => HasRelay || _hasJobs;

    private bool Refuses => !options.Value.TenantsHaveWorkers;

    /// <summary>Whether a context uses different tables than the background work does.</summary>
    internal ValueTask<bool> IsOtherDatabaseAsync(DbContext context, CancellationToken cancellationToken) =>
        CompareAsync(context, atCommit: false, cancellationToken);

    /// <summary>Does the same for a context that is committing, possibly during a save.</summary>
    /// <remarks>The result is cached separately, because the transaction's snapshot can hide the probe.</remarks>
    internal ValueTask<bool> IsOtherDatabaseAtCommitAsync(DbContext context) =>
        CompareAsync(context, atCommit: true, CancellationToken.None);

    private async ValueTask<bool> CompareAsync(DbContext context, bool atCommit, CancellationToken cancellationToken)
    {
        if (!IsEnabled)
            return false;

        // A test without a host has no check at startup.
        if (context.WhyUnusable() is { } reason)
            throw new InvalidOperationException(reason);

        (string?, IModel) place = LocationOf(context);
        if (_knownDatabases.TryGetValue((place, false), out bool isElsewhere)
            || (atCommit && _knownDatabases.TryGetValue((place, true), out isElsewhere)))
        {
            return isElsewhere;
        }

        // The application can find its tenant in an ambient value, such as the HTTP request. The relay has none.
        Task<bool> comparing;
        using (ExecutionContext.SuppressFlow())
        {
            comparing = Task.Run(
                () => database.RunAsync(
                    async (own, token) => LocationOf(own) != place
                        && !await SharesTablesAsync(context, own, atCommit, token).ConfigureAwait(false),
                    cancellationToken),
                cancellationToken);
        }

        try
        {
            isElsewhere = await comparing.ConfigureAwait(false);
        }
        catch (Exception) when (!Refuses && !cancellationToken.IsCancellationRequested)
        {
            // The commands of a tenant must not depend on a database that they do not use.
            return true;
        }

        if (_knownDatabases.Count >= MaxCacheEntries)
            _knownDatabases.Clear();

        return _knownDatabases[(place, atCommit)] = isElsewhere;
    }

    /// <summary>Throws an exception if this process would never read what the caller stores.</summary>
    /// <param name="isElsewhere">What the running transaction has found; null if there is none.</param>
    /// <param name="what">What the caller wants to store.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    internal async ValueTask RequireAsync(bool? isElsewhere, string what, CancellationToken cancellationToken)
    {
        if (Refuses && (isElsewhere ?? await database.RunAsync(
            (context, token) => IsOtherDatabaseAsync(context, token).AsTask(), cancellationToken)
            .ConfigureAwait(false)))
        {
            throw new InvalidOperationException(WarningFilter.Format(
                WarningCode.TenantDatabase,
                $"This request's {database.ContextType.Name} uses a different database or schema than a context "
                + $"outside a request, and Catga reads only the latter. Nothing was saved, because {what} would never "
                + "be processed. Keep the Catga tables in one place for all tenants, or run processes for each tenant "
                + "and set Catga:Database:TenantsHaveWorkers to true."));
        }
    }

    private static (string?, IModel) LocationOf(DbContext context) =>
        (context.Database.GetConnectionString(), context.Model);

    // The result is cached, so an error from a database that is merely busy must not count as "different".
    private static async Task<bool> SharesTablesAsync(
        DbContext reader, DbContext writer, bool atCommit, CancellationToken cancellationToken)
    {
        string probe = $"{FenceName.Probe}{Guid.NewGuid():N}";
        await writer.TryInsertAsync(new FenceRow { Resource = probe, Token = 0 }, cancellationToken)
            .ConfigureAwait(false);
        try
        {
            return await FenceTable.TryCheckAsync(reader, HasProbeAsync, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await writer.Set<FenceRow>().Where(row => row.Resource == probe)
                .ExecuteDeleteAsync(CancellationToken.None).ConfigureAwait(false);
        }

        // During a save, Entity Framework rejects a query from another execution context as concurrent use.
        async Task<bool> HasProbeAsync() => atCommit
            ? await new TableStatements(reader, typeof(FenceRow)).Find((nameof(FenceRow.Resource), probe))
                .ReadAsync(static _ => true, cancellationToken).ConfigureAwait(false) is [_]
            : await FenceTable.FindAsync(reader, probe, cancellationToken).ConfigureAwait(false) is not null;
    }
}
