using System.Buffers.Binary;
using System.Data.Common;
using System.Reflection;
using System.Text;
using Npgsql;

namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>Queues a query behind the BEGIN that Npgsql holds back until the first statement.</summary>
/// <remarks>
/// Npgsql does this for its savepoints, but has no public method for it, and an interceptor would miss the statements
/// of Dapper. So only the major version that the tests run is used in this way.
/// </remarks>
internal static class NpgsqlPipeline
{
    private const int TestedVersion = 10;
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    // RowDescription, CommandComplete and ReadyForQuery.
    private const int Answers = 3;

    private static readonly PropertyInfo? Connector =
        typeof(NpgsqlConnection).Assembly.GetName().Version?.Major == TestedVersion
            ? typeof(NpgsqlConnection).GetProperty("Connector", Hidden)
            : null;

    private static readonly MethodInfo? Prepend =
        Connector?.PropertyType.GetMethod("PrependInternalMessage", Hidden, [typeof(byte[]), typeof(int)]);

    /// <summary>Queues a short query that returns no row. Returns false if the caller has to send it.</summary>
    internal static bool TryQueue(DbConnection connection, string query)
    {
        if (Prepend is null || connection is not NpgsqlConnection || Connector!.GetValue(connection) is not { } session)
            return false;

        // The message Query of the protocol has a letter, its length, and a text that ends with zero.
        byte[] message = Encoding.ASCII.GetBytes($"Q\0\0\0\0{query}\0");
        BinaryPrimitives.WriteInt32BigEndian(message.AsSpan(1), message.Length - 1);
        Prepend.Invoke(session, [message, Answers]);
        return true;
    }
}
