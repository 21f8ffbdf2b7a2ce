using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Tests.Databases;

internal static class TestDbContextOptionsExtensions
{
    /// <summary>Configures a context for the given kind of database.</summary>
    internal static void UseDatabase(
        this DbContextOptionsBuilder options,
        DatabaseKind kind,
        string connection,
        Func<ExecutionStrategyDependencies, IExecutionStrategy> strategy) => _ = kind switch
        {
            DatabaseKind.Postgres => options.UseNpgsql(connection, server => server.ExecutionStrategy(strategy)),
            DatabaseKind.MariaDb when OracleMySqlProvider.IsChosen => options.UseOracleProvider(connection, strategy),
            DatabaseKind.MariaDb => options.UseMySql(
                connection, MariaDbServer.Version, server => server.ExecutionStrategy(strategy)),
            DatabaseKind.SqlServer => options.UseSqlServerOrStandIn(connection, strategy),
            _ => options.UseSqlite(connection, file => file.ExecutionStrategy(strategy)),
        };
}
