using System.Data;
using System.Data.Common;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Reads a context of the application without affecting it.</summary>
internal static class ContextInspection
{
    // The public property would create the connection, possibly before the application has chosen its tenant.
    private static readonly FieldInfo? Connection =
        typeof(RelationalConnection).GetField("_connection", BindingFlags.Instance | BindingFlags.NonPublic);

    private static readonly FieldInfo? Services =
        typeof(DbContext).GetField("_contextServices", BindingFlags.Instance | BindingFlags.NonPublic);

    /// <summary>Whether a context has changes that no task is saving.</summary>
    internal static bool HasIdleChanges(DbContext context) => IsIdle(context) && HasChanges(context);

    /// <summary>Whether a context has been used, and no task uses it now. An unused one is not initialized.</summary>
    internal static bool IsIdle(DbContext context) =>
        Services?.GetValue(context) is not null && ScopeContexts.IsAlive(context) && !MayBeBusy(context);

    /// <summary>Whether the connection is open, so that a query may be running on another thread.</summary>
    internal static bool MayBeBusy(DbContext context) =>
        context.GetInfrastructure().GetService(typeof(IRelationalConnection)) is RelationalConnection owner
        && Connection?.GetValue(owner) is DbConnection { State: not ConnectionState.Closed };

    /// <summary>Whether a context has unsaved changes; false if they cannot be detected.</summary>
    internal static bool HasChanges(DbContext context)
    {
        try
        {
            return ScopeContexts.HasChanges(context);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // Change detection calls the getters and value comparers of the application.
            return false;
        }
    }
}
