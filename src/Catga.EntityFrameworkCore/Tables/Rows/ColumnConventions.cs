using Catga.EntityFrameworkCore.Dialects;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Protects the columns of Catga from conventions that are meant for the tables of the application.</summary>
/// <remarks>
/// An application can shorten all of its texts, or change the type of all of its times or numbers. This class undoes
/// only what could lose a part of a value. Other choices, such as ids or enums that are stored as texts, stay as they
/// are, because existing tables have these columns.
/// </remarks>
internal static class ColumnConventions
{
    /// <summary>Lets each column store all values of its property. Call it before a table's other rules.</summary>
    internal static void StoreWholeValues<TRow>(this EntityTypeBuilder<TRow> table)
        where TRow : class
    {
        int? unlimited = Dialect.Of(FindProvider(table.Metadata.Model)).UnlimitedLength;
        foreach (IMutableProperty column in table.Metadata.GetProperties())
        {
            Type type = Nullable.GetUnderlyingType(column.ClrType) ?? column.ClrType;
            if (type == typeof(string) || type == typeof(byte[]))
            {
                column.SetColumnType(null);

                // SetMaxLength would remove a null, and leave the length to the conventions.
                column.SetAnnotation("MaxLength", unlimited);
                column.SetIsFixedLength(false);
                column.SetIsUnicode(type == typeof(string) ? true : null);
            }
            else if (type == typeof(DateTime) || type == typeof(long) || type == typeof(int))
            {
                column.SetColumnType(null);
                column.SetPrecision(null);
                column.SetScale(null);
                column.SetProviderClrType(null);
                column.SetValueConverter((Type?)null);
            }
        }
    }

    // No public API exposes the provider while the model is built. Reflection tolerates the removal of this member.
    private static string? FindProvider(IMutableModel model) =>
        (model.GetType().GetProperty("ScopedModelDependencies")?.GetValue(model) as ModelDependencies)
            ?.Logger.Definitions.GetType().Assembly.GetName().Name;
}
