namespace Catga.Execution;

/// <summary>A transaction that other packages can keep from committing.</summary>
internal interface IChecksBeforeCommit
{
    /// <summary>Adds a check that runs after the outermost handler has succeeded. It throws to roll back.</summary>
    void CheckBeforeCommit(Action check);
}
