using System.Buffers.Binary;
using System.Data;
using System.Data.Common;
using System.Reflection;
using System.Text;
using Npgsql;

namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>Queues a statement in Npgsql, which reads its response together with that of the next one.</summary>
/// <remarks>
/// Npgsql does this for BEGIN and for its savepoints, but has no public method for it, and an interceptor would miss
/// the statements of Dapper. These internals are therefore used only with the tested major versions.
/// </remarks>
internal static class NpgsqlPipeline
{
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    // CommandComplete and ReadyForQuery. A query also has a RowDescription.
    private const int StatementResponses = 2;
    private const int QueryResponses = 3;

    private static readonly PropertyInfo? Connector =
        typeof(NpgsqlConnection).Assembly.GetName().Version?.Major is 10 or 11
            ? typeof(NpgsqlConnection).GetProperty("Connector", Hidden)
            : null;

    private static readonly MethodInfo? Prepend =
        Connector?.PropertyType.GetMethod("PrependInternalMessage", Hidden, [typeof(byte[]), typeof(int)]);

    private static readonly MethodInfo? Flush = Connector?.PropertyType.GetMethod("Flush", Hidden, []);

    private static readonly PropertyInfo? InTransactionProperty =
        Connector?.PropertyType.GetProperty("InTransaction", Hidden);

    /// <summary>Queues a short query that returns no row. Returns false if the caller has to send it.</summary>
    internal static bool TryQueue(DbConnection connection, string query)
    {
        if (FindSession(connection) is not { } session)
            return false;

        Queue(session, query, QueryResponses);
        return true;
    }

    /// <summary>Sends a short statement without waiting for it. Returns false if the caller has to send it.</summary>
    /// <remarks>
    /// If the statement fails, the server aborts the transaction, so it also rejects the statements that follow.
    /// Outside a transaction, they would be committed.
    /// </remarks>
    internal static bool TrySend(DbConnection connection, string statement)
    {
        if (Flush is null || connection is not NpgsqlConnection { FullState: ConnectionState.Open }
            || FindSession(connection) is not { } session || InTransactionProperty?.GetValue(session) is not true)
        {
            return false;
        }

        Queue(session, statement, StatementResponses);
        Flush.Invoke(session, BindingFlags.DoNotWrapExceptions, binder: null, [], culture: null);
        return true;
    }

    private static object? FindSession(DbConnection connection) =>
        Prepend is not null && connection is NpgsqlConnection ? Connector!.GetValue(connection) : null;

    private static void Queue(object session, string text, int responses)
    {
        // The protocol's Query message consists of a letter, its length, and a null-terminated string.
        byte[] message = Encoding.ASCII.GetBytes($"Q\0\0\0\0{text}\0");
        BinaryPrimitives.WriteInt32BigEndian(message.AsSpan(1), message.Length - 1);
        Prepend!.Invoke(session, [message, responses]);
    }
}
