using System.Linq.Expressions;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Gives tracked entities the values that their rows have now. Unsaved changes stay.</summary>
/// <remarks>A query returns a tracked entity as it is, even if another transaction has changed its row.</remarks>
internal static class FreshRows
{
    private const int MostKeys = 500;

    private static readonly MethodInfo ReadMany =
        new Func<EntityEntry[], IProperty[], CancellationToken, Task<object?[]?[]>>(ReadManyAsync<object, int>)
            .Method.GetGenericMethodDefinition();

    /// <summary>Whether an entity has parts in a JSON column or a collection that keep their old values.</summary>
    internal static bool StaysPartlyStale(IEntityType type) =>
        type.GetNavigations().Any(part => !part.IsOnDependent && part.TargetEntityType.IsMappedToJson())
        || type.GetComplexProperties().Any(part => part.IsCollection || part.IsNullable);

    internal static async Task ReloadAsync(IEnumerable<EntityEntry> tracked, CancellationToken cancellationToken)
    {
        EntityEntry[][] batches =
        [
            .. tracked.Where(entry => entry.State is EntityState.Unchanged or EntityState.Modified)
                .Where(entry => !entry.Metadata.IsMappedToJson() && entry.Metadata.GetTableName() is not null)
                .GroupBy(entry => entry.Metadata)
                .SelectMany(group => group.Chunk(CanReadMany(group.Key) ? MostKeys : 1)),
        ];
        List<EntityEntry> gone = [];
        foreach (EntityEntry[] entries in batches)
        {
            IProperty[] columns = [.. ColumnsOf(entries[0].Metadata)];
            object?[]?[] rows = await ReadAsync(entries, columns, cancellationToken).ConfigureAwait(false);
            foreach ((EntityEntry entry, object?[]? row) in entries.Zip(rows))
            {
                if (row is not null)
                    Apply(entry, columns, row);
                else if (entry.State == EntityState.Unchanged)
                    gone.Add(entry);
            }
        }

        // Only a deletion takes an entity out of the collections of others. It comes last, so that it does not cascade
        // to an entity that has moved to another parent.
        gone.ForEach(static entry => entry.State = EntityState.Deleted);
        gone.ForEach(static entry => entry.State = EntityState.Detached);
    }

    private static IEnumerable<IProperty> ColumnsOf(ITypeBase type) => type.GetProperties().Concat(
        type.GetComplexProperties().Where(part => !part.IsCollection && !part.IsNullable)
            .SelectMany(part => ColumnsOf(part.ComplexType)));

    private static bool CanReadMany(IEntityType type) =>
        !type.IsOwned() && !type.HasSharedClrType && !type.GetComplexProperties().Any()
        && type.FindPrimaryKey()!.Properties is [{ ClrType.IsValueType: true }];

    private static async Task<object?[]?[]> ReadAsync(
        EntityEntry[] entries, IProperty[] columns, CancellationToken cancellationToken)
    {
        if (entries is [var only])
        {
            PropertyValues? row = await only.GetDatabaseValuesAsync(cancellationToken).ConfigureAwait(false);
            return [row is null ? null : Array.ConvertAll(columns, column => row[column])];
        }

        Type key = columns.First(column => column.IsPrimaryKey()).ClrType;
        return await ((Task<object?[]?[]>)ReadMany.MakeGenericMethod(entries[0].Metadata.ClrType, key)
            .Invoke(obj: null, [entries, columns, cancellationToken])!).ConfigureAwait(false);
    }

    private static async Task<object?[]?[]> ReadManyAsync<TEntity, TKey>(
        EntityEntry[] entries, IProperty[] columns, CancellationToken cancellationToken)
        where TEntity : class
        where TKey : notnull
    {
        int place = Array.FindIndex(columns, column => column.IsPrimaryKey());
        string name = columns[place].Name;
        List<TKey> keys = [.. entries.Select(entry => (TKey)entry.Property(name).CurrentValue!)];
        ParameterExpression entity = Expression.Parameter(typeof(TEntity));
        IEnumerable<Expression> values = columns.Select(column => Expression.Convert(
            Expression.Call(
                typeof(EF), nameof(EF.Property), [column.ClrType], entity, Expression.Constant(column.Name)),
            typeof(object)));
        Dictionary<TKey, object?[]> rows = await entries[0].Context.Set<TEntity>().AsNoTracking().IgnoreQueryFilters()
            .Where(each => keys.Contains(EF.Property<TKey>(each, name)))
            .Select(Expression.Lambda<Func<TEntity, object?[]>>(
                Expression.NewArrayInit(typeof(object), values), entity))
            .ToDictionaryAsync(row => (TKey)row[place]!, cancellationToken).ConfigureAwait(false);
        return [.. keys.Select(key => rows.GetValueOrDefault(key))];
    }

    private static void Apply(EntityEntry entry, IProperty[] columns, object?[] row)
    {
        // The application can have turned the automatic detection off.
        entry.DetectChanges();
        bool isUnchanged = entry.State == EntityState.Unchanged;
        foreach ((IProperty column, object? value) in columns.Zip(row))
        {
            // The token of a changed entity stays, so that the caller still learns of a conflict.
            PropertyEntry property = entry.Property(column);
            if (column.IsKey() || property.IsModified || (column.IsConcurrencyToken && !isUnchanged)
                || column.GetValueComparer().Equals(property.CurrentValue, value))
            {
                continue;
            }

            property.CurrentValue = value;
            if (entry.Metadata.GetChangeTrackingStrategy() != ChangeTrackingStrategy.ChangingAndChangedNotifications
                || column.IsConcurrencyToken || column.IsForeignKey())
            {
                property.OriginalValue = value;
            }

            property.IsModified = false;
        }
    }
}
