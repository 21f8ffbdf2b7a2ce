namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>What an error of a database means.</summary>
internal enum DatabaseError
{
    /// <summary>Catga does not know the errors of this database, so it can be any of the others.</summary>
    Unknown,

    /// <summary>None of the following.</summary>
    Other,

    /// <summary>A row with the same key exists.</summary>
    Duplicate,

    /// <summary>The database has given this transaction up, so that another one can go on.</summary>
    Deadlock,

    /// <summary>The statement was refused because its transaction had ended before.</summary>
    TransactionEnded,

    /// <summary>The same work can succeed later, for example when a lock is free.</summary>
    Transient,

    /// <summary>A value is too long for its column, or has a character that the column cannot store.</summary>
    RefusedValue,

    MissingTable,

    /// <summary>The user lacks a privilege.</summary>
    Denied,

    /// <summary>The session that was to be ended does not exist.</summary>
    MissingSession,
}
