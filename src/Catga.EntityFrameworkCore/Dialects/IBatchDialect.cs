using System.Data.Common;

namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>The statements of a database that runs a batch in one round trip, and stops at its first error.</summary>
/// <remarks>
/// Outside a transaction, a batch is atomic. In the SQL templates, <c>[]</c> is the table, <c>[Name]</c> the column of
/// a property, <c>[*]</c> all columns, and <c>$1</c> the first value.
/// </remarks>
internal interface IBatchDialect
{
    string Commit { get; }

    /// <summary>Claims the first runs of a queue, and skips those that another process is claiming.</summary>
    /// <remarks>
    /// The values are the queue, the time, the commands to exclude, the limit, the worker, the node, the earliest start
    /// time to read, and the name of the queue's pause record.
    /// </remarks>
    /// <param name="findPause"><see cref="FindPause"/>, with the names of its table.</param>
    string Claim(string findPause);

    /// <summary>Inserts a new run without a key, and makes a <see cref="Catga.Jobs.NewRunClaimRequest"/>.</summary>
    /// <remarks>
    /// The values are those of <see cref="Claim"/> with the run's ID instead of the limit, and then its message,
    /// content, headers, caller, trace, due time and start time. It returns 1 if the run is claimed, 0 if it waits,
    /// and no row if it exists.
    /// </remarks>
    /// <param name="findPause"><see cref="FindPause"/>, with the names of its table.</param>
    string AddAndClaim(string findPause);

    /// <summary>
    /// Ends a run and makes a <see cref="Catga.Jobs.NextRunClaimRequest"/>. Fails if the run has changed.
    /// </summary>
    /// <remarks>
    /// The values are the ID, version and worker of the run, its queue, its key, the accepted commands, its stage
    /// without the key, the name of the queue's pause record, the node, the time, and then one value for each of the
    /// columns. The statement returns one row with all columns of the successor, which are null if there is none.
    /// </remarks>
    /// <param name="findPause"><see cref="FindPause"/>, with the names of its table.</param>
    /// <param name="columns">The columns to set in the run that ends, apart from its stage.</param>
    string HandOver(string findPause, string[] columns);

    /// <summary>Returns a row if a coordination record has the name in the eighth value.</summary>
    string FindPause { get; }

    /// <summary>Returns when a queue next needs a worker, ignoring the runs that can be claimed now.</summary>
    /// <remarks>The values are the first three of <see cref="Claim"/>.</remarks>
    string FindNext { get; }

    /// <summary>Reads the first messages of the outbox. The values are their state and the limit.</summary>
    string ReadMessages { get; }

    /// <summary>Follows the insertion of a message, and returns null if no other message has its key.</summary>
    string ReturnPredecessor { get; }

    /// <summary>Returns a row if the named fence has a token greater than the second value.</summary>
    string FindNewerToken { get; }

    /// <summary>Locks the named fence until the transaction ends, and inserts it if it is missing.</summary>
    string LockFence { get; }

    /// <summary>SQL that sets a session up for prepared statements and returns 1; null or no row otherwise.</summary>
    string? BeginPreparing(DbConnection connection);

    /// <summary>Makes such a session ready to go back to its pool.</summary>
    void EndPreparing(DbConnection connection);

    /// <summary>Inserts rows from one array for each column, and skips duplicates.</summary>
    /// <param name="types">The types of all columns in the database.</param>
    /// <returns>Null if one of the types has no such array.</returns>
    string? InsertAll(IReadOnlyList<string> types);

    /// <summary>Wraps a write so that it fails unless it affects exactly one row.</summary>
    string RequireOneRow(string change);

    /// <summary>Whether an error comes from <see cref="RequireOneRow"/>.</summary>
    bool HasMissedRow(DbException error);
}
