using System.Data.Common;
using Catga.Background;
using Catga.Dispatch;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Startup;

/// <summary>Checks that the database has the tables of the model, and that they belong to this service.</summary>
internal sealed class DatabaseCheck(
    ApplicationDatabase database,
    RouteCatalog catalog,
    ServiceRecordStore records,
    IOptions<EntityFrameworkOptions> options,
    TimeProvider clock,
    ILogger<DatabaseCheck> logger,
    IServiceProvider services) : IStartupCheck
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    private string ServiceName => NameOf(database, options.Value);

    internal static void AddTo(IServiceCollection services) => services
        .AddSingleton<IStartupCheck, DatabaseCheck>()
        .AddSingleton<ServiceRecordStore>()
        .AddSingleton<ISharedServiceMetadataStore>(
            static provider => provider.GetRequiredService<ServiceRecordStore>());

    /// <summary>Describes the database that the process uses, without the password.</summary>
    internal static string Describe(IServiceProvider services)
    {
        ApplicationDatabase database = services.GetRequiredService<ApplicationDatabase>();
        using AsyncServiceScope scope = database.Open(out DbContext context);
        if (!context.Database.IsRelational())
            return $"{context.Database.ProviderName}, which has no tables";

        DbConnection connection = context.Database.GetDbConnection();
        return $"the database {connection.Database} at {FindServer(connection)}, as the service "
            + NameOf(database, services.GetRequiredService<IOptions<EntityFrameworkOptions>>().Value);
    }

    public async ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        AsyncServiceScope scope = database.Open(out DbContext context);
        await using (scope.ConfigureAwait(false))
        {
            TableCreation.RequireTables(context);
            if (!CheckReplacement(context, report))
                return;

            CheckContexts(scope.ServiceProvider, context, report);
            if (TransactionLimiter.FindPoolSize(context) is < TransactionLimiter.MinSpareConnections and var size)
            {
                report.Add(
                    WarningCode.SmallPool,
                    $"The connection pool has a maximum size of {size}, and Catga keeps up to three connections open, "
                    + "so requests can exhaust the pool. Raise Maximum Pool Size to 10 or more.");
            }

            BatchingCapabilities batching = new(context);
            if (batching.IsSupported && (batching.HasOtherInterceptors || !batching.CanShareSession))
                DatabaseStartupLog.BatchingIsLimited(logger, database.ContextType.Name);

            using TimeLimit limit = new(options.Value.StartTimeout, clock, cancellationToken);
            if (await ConnectAsync(context, limit.Token).ConfigureAwait(false) is { } problem)
            {
                cancellationToken.ThrowIfCancellationRequested();
                report.Add(
                    WarningCode.DatabaseUnreachable,
                    $"The database of {database.ContextType.Name} cannot be reached, so its tables are not checked. "
                    + $"Check the connection string, and create the database before startup. {problem}");
                return;
            }

            try
            {
                await CheckSettingsAsync(context, report, cancellationToken).ConfigureAwait(false);
                if (await CheckTablesAsync(context, report, cancellationToken).ConfigureAwait(false))
                    await CheckOwnerAsync(context, report, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                report.Add(
                    WarningCode.OwnerNotRecorded,
                    $"Catga cannot record which service uses its tables. {Failures.Describe(failure)}");
            }
            finally
            {
                await context.Database.CloseConnectionAsync().ConfigureAwait(false);
            }
        }
    }

    internal static string NameOf(ApplicationDatabase database, EntityFrameworkOptions options)
    {
        string name = options.ServiceName
            ?? $"{database.ContextType.Assembly.GetName().Name}/{database.ContextType.Name}";
        return name[..int.Min(name.Length, EntityFrameworkOptions.MaxServiceNameLength)];
    }

    // Npgsql names none of several hosts until the connection is open.
    private static string FindServer(DbConnection connection)
    {
        if (!string.IsNullOrEmpty(connection.DataSource))
            return connection.DataSource;

        DbConnectionStringBuilder settings = new() { ConnectionString = connection.ConnectionString };
        return settings.TryGetValue("Host", out object? hosts) || settings.TryGetValue("Server", out hosts)
            ? $"{hosts}"
            : "";
    }

    private async Task CheckSettingsAsync(DbContext context, StartupReport report, CancellationToken cancellationToken)
    {
        try
        {
            DbConnection connection = context.Database.GetDbConnection();
            database.IdleTransactionTimeout =
                await context.Dialect().ReadIdleLimitAsync(connection, cancellationToken).ConfigureAwait(false);
            await context.Dialect().CheckSettingsAsync(connection, report, cancellationToken).ConfigureAwait(false);
        }
        catch (DbException failure) when (!cancellationToken.IsCancellationRequested)
        {
            report.Add(
                WarningCode.DatabaseSettingsUnreadable,
                $"Catga cannot read the database settings. {Failures.Describe(failure)}");
        }
    }

    private static async Task<bool> CheckTablesAsync(
        DbContext context, StartupReport report, CancellationToken cancellationToken)
    {
        ILookup<bool, MissingTable> missing =
            (await new TableSchemaCheck(context).FindMissingAsync(cancellationToken)
            .ConfigureAwait(false)).ToLookup(table => table.IsOfCatga);
        if (missing[true].Where(table => table.IsDenied).ToArray() is [var first, ..] denied)
        {
            report.Add(
                WarningCode.PermissionDenied,
                $"Permission denied for these tables: {string.Join(", ", denied.Select(each => each.Name))} "
                + $"({first.Reason}). Grant SELECT, INSERT, UPDATE and DELETE on them to the application's user.");
        }
        else if (missing[true].Any())
        {
            report.Add(
                WarningCode.MissingCatgaTable,
                $"{Describe(missing[true])} Add a migration and apply it before startup, or call "
                + "CreateCatgaTablesAsync(). If a hosted service does this, register it before AddCatga(), and do it "
                + "in StartAsync, because the host does not wait for ExecuteAsync of a BackgroundService.");
        }

        // A new version of an application can start before its own migration has run, so only warn.
        if (missing[false].Any())
            report.Add(WarningCode.MissingTable, $"{Describe(missing[false])} Add a migration and apply it.");

        return !missing[true].Any();
    }

    private static string Describe(IEnumerable<MissingTable> tables) =>
        "The database lacks these tables, or some of their columns: "
        + $"{string.Join(", ", tables.Select(each => each.Name))} ({tables.First().Reason}).";

    /// <summary>Reports the database substitutes that tests often use. Returns whether there are tables.</summary>
    private bool CheckReplacement(DbContext context, StartupReport report)
    {
        if (context.WhyUnusable() is { } reason)
        {
            report.Add(WarningCode.DatabaseWithoutTransactions, reason);
            return false;
        }

        using AsyncServiceScope second = database.Open(out DbContext other);
        if (!ReferenceEquals(other, context) && other.Database.GetDbConnection() == context.Database.GetDbConnection())
        {
            report.Add(
                WarningCode.DatabaseWithoutTransactions,
                $"All instances of {database.ContextType.Name} share one connection, so requests fail whenever Catga "
                + $"uses it in the background at the same time. {DatabaseProviderExtensions.RemedyForTests}");
        }

        return true;
    }

    private void CheckContexts(IServiceProvider scope, DbContext own, StartupReport report)
    {
        if (catalog.Services.LastOrDefault(service => service.ServiceType == database.ContextType)
            is { Lifetime: ServiceLifetime.Singleton })
        {
            report.Refuse($"All handlers would share one {database.ContextType.Name}. Register it as scoped.");
        }

        // A test can register the context again, and an interface can resolve to the same context or to a second one.
        string[] unseen =
        [
            .. from service in catalog.Services.Where(ContextCreationObserver.IsUnseen)
               where !service.ServiceType.IsInstanceOfType(own) || scope.GetService(service.ServiceType) != own
               where !service.ServiceType.IsInterface || !service.ServiceType.IsAssignableFrom(typeof(DbContext))
               select service.ImplementationType is { } type && type != service.ServiceType
                   ? $"{service.ServiceType.Name} ({type.Name})"
                   : service.ServiceType.Name,
        ];
        if (unseen.Length > 0)
        {
            string call = report.Call ?? "AddCatgaEntityFramework";
            report.Refuse(
                $"These contexts cannot take part in handler transactions: {StartupReport.List(unseen)}. Register them "
                + $"before you call {call}. This also applies to an assembly scan that registers contexts.");
        }
    }

    /// <summary>Opens the connection. Returns the reason if that is not possible in time.</summary>
    private async Task<string?> ConnectAsync(DbContext context, CancellationToken cancellationToken)
    {
        string? problem = null;
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await TableSchemaCheck.ConnectAsync(context, cancellationToken).ConfigureAwait(false);
                return null;
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                break;
            }
            catch (Exception failure)
            {
                if (failure is not DbException)
                    return Failures.Describe(failure);

                if (problem is null)
                    DatabaseStartupLog.Waiting(logger, options.Value.StartTimeout, failure.Message);

                problem = Failures.Describe(failure);
            }

            await Task.Delay(RetryDelay, clock, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return problem ?? "The server does not respond.";
    }

    private async Task CheckOwnerAsync(DbContext context, StartupReport report, CancellationToken cancellationToken)
    {
        TableOwnership ownership = new(context, ServiceName);
        string? owner = await ownership.ClaimTablesAsync(cancellationToken).ConfigureAwait(false);
        records.AreChecked = owner is null;
        if (owner is not null)
        {
            report.Add(
                WarningCode.TablesOfOtherService,
                $"The Catga tables in this database belong to the service '{owner}', but this service is "
                + $"'{ServiceName}'. They would process each other's messages and jobs. {RemedyFor(owner)}");
        }

        if (report.HasErrors)
            return;

        // One service can consist of programs with different contexts, but only one of them handles each command.
        foreach (IncomingMessage message in services.GetService<IMessageReceiver>()?.Messages ?? [])
        {
            if (!message.Type.IsAssignableTo(typeof(INotification))
                && await ownership.ClaimRepliesAsync(message.Name, cancellationToken).ConfigureAwait(false)
                    is { } other)
            {
                // The other name may be a former name of this service, or the name of its second context.
                report.Add(
                    WarningCode.TablesOfOtherService,
                    $"The service '{other}' also receives {message.Name}, and has the same tables as '{ServiceName}'. "
                    + $"Each would treat the other's message as a duplicate. {RemedyFor(other)}");
                return;
            }
        }
    }

    private static string RemedyFor(string owner) =>
        "Give this service its own tables with modelBuilder.UseCatga(prefix: \"…\"), or its own schema or "
        + $"database. If it is the same service, set Catga:Database:ServiceName to '{owner}'.";
}

/// <summary>Event IDs 4900 to 4999.</summary>
internal static partial class DatabaseStartupLog
{
    [LoggerMessage(EventId = 4900, Level = LogLevel.Warning,
        Message = "Startup is waiting up to {Timeout} for the database: {Reason}")]
    internal static partial void Waiting(ILogger logger, TimeSpan timeout, string reason);

    [LoggerMessage(EventId = 4901, Level = LogLevel.Information,
        Message = "Some batching is off, because {Context} has an interceptor or a pool of fewer than 10 connections")]
    internal static partial void BatchingIsLimited(ILogger logger, string context);
}
