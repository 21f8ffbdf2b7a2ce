using System.Data.Common;

namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>The statements of a database that runs a batch in one round trip, and stops at its first error.</summary>
/// <remarks>
/// Outside a transaction, a batch is one. In the texts, <c>[]</c> is the table, <c>[Name]</c> the column of a
/// property, <c>[*]</c> all columns, and <c>$1</c> the first value.
/// </remarks>
internal interface IBatches
{
    string Commit { get; }

    /// <summary>Takes the first runs of a queue, and skips those that another process is taking.</summary>
    /// <remarks>
    /// The values are the queue, the time, the commands to leave out, the limit, the worker, the node, the earliest
    /// time to look at, and the name of the queue's pause.
    /// </remarks>
    /// <param name="findPause"><see cref="FindPause"/>, with the names of its table.</param>
    string Claim(string findPause);

    /// <summary>Ends a run and makes a <see cref="Catga.Jobs.KeyHandover"/>. Fails if the run has changed.</summary>
    /// <remarks>
    /// The values are the ID, version and worker of the run, its queue, its key, the accepted commands, its stage
    /// without the key, the name of the queue's pause, the node, the time, and then one value for each of the columns.
    /// The statement returns one row with all columns of the successor, which are null if there is none.
    /// </remarks>
    /// <param name="findPause"><see cref="FindPause"/>, with the names of its table.</param>
    /// <param name="columns">The columns to set in the run that ends, apart from its stage.</param>
    string HandOver(string findPause, string[] columns);

    /// <summary>Answers with a row if there is a mark whose name is the eighth value.</summary>
    string FindPause { get; }

    /// <summary>Answers when a queue next needs a worker, apart from the runs that a claim can take now.</summary>
    /// <remarks>The values are the first three of <see cref="Claim"/>.</remarks>
    string FindNext { get; }

    /// <summary>Reads the first messages of the outbox. The values are their state and the limit.</summary>
    string ReadMessages { get; }

    /// <summary>Answers with a row if the fence with a name has a token above the second value.</summary>
    string FindNewerToken { get; }

    /// <summary>Locks the fence with a name until the transaction ends, and adds it if it is missing.</summary>
    string LockFence { get; }

    /// <summary>Lets an insertion depend on the removal of a run with the id $1 and without a command.</summary>
    /// <param name="table">The table of that run, and its two columns.</param>
    /// <param name="into">The insertion up to its list of columns.</param>
    /// <param name="values">The list of its values.</param>
    string ReplaceProbe((string Name, string Id, string Message) table, string into, string values);

    /// <summary>Sets a session up for prepared statements, and answers 1; null or no answer if it cannot be.</summary>
    string? BeginPreparing(DbConnection connection);

    /// <summary>Makes such a session ready to go back to its pool.</summary>
    void EndPreparing(DbConnection connection);

    /// <summary>Inserts rows from one array for each column, and skips duplicates.</summary>
    /// <param name="types">The types of all columns in the database.</param>
    /// <returns>Null if one of the types has no such array.</returns>
    string? InsertAll(IReadOnlyList<string> types);

    /// <summary>Lets a change fail unless it meets exactly one row.</summary>
    string RequireOneRow(string change);

    /// <summary>Whether an error is that of <see cref="RequireOneRow"/>.</summary>
    bool HasMissedRow(DbException error);
}
