using System.Data.Common;

namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>The statements of a database that runs a batch in one round trip, and stops at its first error.</summary>
/// <remarks>
/// Outside of a transaction, a batch is one. In the texts, <c>[]</c> is the table, <c>[Name]</c> the column of a
/// property, <c>[*]</c> all columns, and <c>$1</c> the first value.
/// </remarks>
internal interface IBatches
{
    string Commit { get; }

    /// <summary>Takes the first runs of a queue, and skips those that another process is taking.</summary>
    /// <remarks>The values are the queue, the time, the commands to leave out, the limit, worker and node.</remarks>
    string Claim { get; }

    /// <summary>Lets a change fail unless it meets exactly one row.</summary>
    string RequireOneRow(string change);

    /// <summary>Whether an error is that of <see cref="RequireOneRow"/>.</summary>
    bool HasMissedRow(DbException error);
}
