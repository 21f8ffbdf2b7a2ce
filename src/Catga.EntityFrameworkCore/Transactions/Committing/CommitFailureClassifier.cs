using System.ComponentModel;
using System.Data;
using System.Data.Common;
using System.Net.Sockets;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Distinguishes a transaction that the database has rejected from one whose outcome is unknown.</summary>
internal static class CommitFailureClassifier
{
    /// <summary>The code of a timeout in Windows, which the client for SQL Server uses on every system.</summary>
    private const int WaitTimeout = 258;

    /// <summary>Whether the database may have committed, although the call has failed.</summary>
    /// <remarks>The MariaDB client does not wrap the exception of a broken socket.</remarks>
    internal static bool IsOpen(Exception failure, DbConnection connection) =>
        IsTimeout(failure)
        || (failure is DbException or SocketException && connection.State != ConnectionState.Open);

    /// <summary>
    /// Whether the client stopped waiting for the response. The client for SQL Server then reports the error -2 and
    /// keeps its connection, and the execution strategy does not retry the transaction.
    /// </summary>
    internal static bool IsTimeout(Exception failure) =>
        failure is TimeoutException
        || (failure is DbException
            && failure.InnerException is TimeoutException or Win32Exception { NativeErrorCode: WaitTimeout });
}
