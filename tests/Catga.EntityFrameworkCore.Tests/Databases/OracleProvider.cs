#pragma warning disable IDE0005 // Only some of the projects that share this file import Entity Framework globally.
using System.Collections.Concurrent;
using Catga.Programs.Tests;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Tests.Databases;

/// <summary>Oracle's provider for MySQL. The contracts use it if <c>CATGA_MYSQL_PROVIDER</c> is <c>oracle</c>.</summary>
internal static class OracleProvider
{
    // Its driver cannot open a Unix socket asynchronously.
    private static readonly ConcurrentDictionary<string, Gateway> Gateways = [];

    internal static bool IsChosen => Environment.GetEnvironmentVariable("CATGA_MYSQL_PROVIDER") == "oracle";

    internal static DbContextOptionsBuilder UseOracleProvider(
        this DbContextOptionsBuilder options,
        string connection,
        Func<ExecutionStrategyDependencies, IExecutionStrategy>? strategy = null) => options.UseMySQL(
        $"{Gateways.GetOrAdd(connection, static socket => new(socket)).Connection};SslMode=Disabled",
        server => _ = strategy is null ? server : server.ExecutionStrategy(strategy));
}
