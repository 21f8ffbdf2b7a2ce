using System.Data.Common;

namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>The statements of a database with named locks. They mark transactions, and show who runs.</summary>
internal interface INamedLocks
{
    /// <summary>Marks a transaction as one of a process.</summary>
    string Mark(long process);

    /// <summary>Marks a transaction, and answers the number by which <see cref="FindMarked"/> finds it alone.</summary>
    string Mark(long process, int serial);

    /// <summary>Lets that mark travel with the first statement of the transaction, whoever sends it.</summary>
    /// <returns>The number of the transaction; null if the driver cannot do that.</returns>
    long? TryMarkLater(DbConnection connection, long process, int serial) => null;

    /// <summary>Tries the mark on the connection of the heartbeat.</summary>
    string Introduce(long process) => Mark(process);

    /// <summary>Names the place in which the numbers of transactions are unique.</summary>
    string ScopeOfNumbers(DbConnection connection) => "";

    /// <summary>Answers 1 if a process has sessions that this user cannot see; null if none is ever hidden.</summary>
    string? HasHiddenSessions(long process) => null;

    /// <summary>Lists the marked sessions of the own database.</summary>
    /// <param name="process">The process.</param>
    /// <param name="only">Numbers of transactions with commas between them; null for all.</param>
    string FindMarked(long process, string? only);

    /// <summary>Ends a session; null if <see cref="FindMarked"/> has done that.</summary>
    string? EndSession(long session) => null;

    /// <summary>Takes or keeps a lock until the session ends, and answers 1 if the session has it.</summary>
    string TryHold(DbConnection connection, long key);

    /// <summary>Answers 1 if no session has a lock.</summary>
    string IsFree(long key);

    /// <summary>Answers 1 if a session of the own database has a lock.</summary>
    string IsHeldHere(long key);
}
