using System.Collections.Concurrent;
using Catga.TestKit.Network;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.TestKit.Databases;

/// <summary>Oracle's provider for MySQL. The contracts use it if <c>CATGA_MYSQL_PROVIDER</c> is <c>oracle</c>.</summary>
public static class OracleMySqlProvider
{
    // Its driver cannot open a Unix socket asynchronously.
    private static readonly ConcurrentDictionary<string, Gateway> Gateways = [];

    public static bool IsChosen => Environment.GetEnvironmentVariable("CATGA_MYSQL_PROVIDER") == "oracle";

    public static DbContextOptionsBuilder UseOracleProvider(
        this DbContextOptionsBuilder options,
        string connection,
        Func<ExecutionStrategyDependencies, IExecutionStrategy>? strategy = null) => options.UseMySQL(
        $"{Gateways.GetOrAdd(connection, static socket => new(socket)).Connection};SslMode=Disabled",
        server => _ = strategy is null ? server : server.ExecutionStrategy(strategy));
}
