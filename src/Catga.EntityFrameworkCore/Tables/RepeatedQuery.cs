using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>A query that an idle process repeats. Translating it each time would cost more than running it.</summary>
/// <param name="Name">Identifies the query and all of its arguments; null if they differ each time.</param>
/// <param name="Build">Builds the query.</param>
internal sealed record RepeatedQuery(string? Name, Func<DbContext, IQueryable> Build)
{
    internal DbCommand CreateCommand(DbContext context)
    {
        if (Name is null)
            return Build(context).CreateDbCommand();

        ConcurrentDictionary<string, Translation> translations = context.Model.GetOrAddRuntimeAnnotationValue(
            "Catga:RepeatedQueries",
            static names => new ConcurrentDictionary<string, Translation>(names),
            StringComparer.Ordinal);
        if (translations.TryGetValue(Name, out Translation? known))
        {
            DbCommand repeated = context.Database.GetDbConnection().CreateCommand();
            repeated.Transaction = context.Database.CurrentTransaction?.GetDbTransaction();
            repeated.CommandText = known.Text;
            repeated.CommandTimeout = context.Database.GetCommandTimeout() ?? repeated.CommandTimeout;
            repeated.Parameters.AddRange(Array.ConvertAll(known.Parameters, parameter => parameter.Clone()));
            return repeated;
        }

        // Not every driver can copy its parameters, and the values of a query filter can differ between contexts.
        DbCommand command = Build(context).CreateDbCommand();
        ICloneable[] parameters = [.. command.Parameters.OfType<ICloneable>().Select(each => (ICloneable)each.Clone())];
        if (parameters.Length == command.Parameters.Count && !context.Model.GetEntityTypes().Any(IsFiltered))
            translations[Name] = new(command.CommandText, parameters);
        return command;
    }

    private static bool IsFiltered(IEntityType table) =>
        table.ClrType.IsAssignableTo(typeof(TableRow)) && table.GetDeclaredQueryFilters().Count > 0;

    private sealed record Translation(string Text, ICloneable[] Parameters);
}
