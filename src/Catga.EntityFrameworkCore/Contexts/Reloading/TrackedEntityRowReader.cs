using System.Collections;
using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Reads the rows of many tracked entities of one type at once, whatever its key and its owner.</summary>
/// <param name="type">The type of the entities.</param>
/// <param name="columns">The properties to read, which include the key.</param>
internal sealed class TrackedEntityRowReader(IEntityType type, IProperty[] columns)
{
    private const int MaxParameters = 500;

    private readonly IReadOnlyList<IProperty> _key = type.FindPrimaryKey()!.Properties;

    /// <summary>Returns the values of the columns for each entry, or null if its row is gone.</summary>
    internal async Task<List<object?[]?>> ReadAsync(
        IEnumerable<EntityEntry> entries, CancellationToken cancellationToken)
    {
        List<object?[]?> rows = [];
        foreach (EntityEntry[] some in entries.Chunk(MaxParameters / _key.Count))
        {
            ILookup<object?[], object?[]> found = IndexByKey(some.Length == 1
                ? []
                : await CreateQuery(some).ToListAsync(cancellationToken).ConfigureAwait(false));

            // A collation can treat different keys as equal, so only the database can confirm that a row is gone.
            foreach (EntityEntry entry in some)
            {
                rows.Add(found[[.. _key.Select(part => entry.Property(part).CurrentValue)]].FirstOrDefault()
                    ?? await ReadOneAsync(entry, cancellationToken).ConfigureAwait(false));
            }
        }

        return rows;
    }

    /// <summary>Reads an untracked copy of an entity; null if its row is gone.</summary>
    internal Task<object?> ReadCopyAsync(EntityEntry entry, CancellationToken cancellationToken) =>
        ((IQueryable<object>)FindRows([entry], QueryTrackingBehavior.NoTracking))
            .SingleOrDefaultAsync(cancellationToken);

    /// <summary>Loads the owned entities that were added to the rows. Tracked entities keep their values.</summary>
    internal async Task LoadOwnedAsync(IEnumerable<EntityEntry> entries, CancellationToken cancellationToken)
    {
        foreach (EntityEntry[] some in entries.Chunk(MaxParameters / _key.Count))
        {
            await ((IQueryable<object>)FindRows(some, QueryTrackingBehavior.TrackAll)).LoadAsync(cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private static MethodCallExpression Read(Expression entity, IPropertyBase member) =>
        Read(entity, member, member.ClrType);

    private static MethodCallExpression Read(Expression entity, IPropertyBase member, Type result) => Expression.Call(
        typeof(EF),
        nameof(EF.Property),
        [result],
        member.DeclaringType is IComplexType part
            ? Expression.Convert(Read(entity, part.ComplexProperty), typeof(object))
            : entity,
        Expression.Constant(member.Name));

    private static IQueryable Apply(IQueryable source, string method, LambdaExpression argument, params Type[] more) =>
        source.Provider.CreateQuery(Expression.Call(
            typeof(Queryable), method, [source.ElementType, .. more], source.Expression, Expression.Quote(argument)));

    private static IQueryable SetOf<TEntity>(DbContext context, IEntityType type, QueryTrackingBehavior tracking)
        where TEntity : class =>
        (type.HasSharedClrType ? context.Set<TEntity>(type.Name) : context.Set<TEntity>())
            .AsTracking(tracking).IgnoreQueryFilters().IgnoreAutoIncludes();

    // An owned type has no set, so its query begins at its owner.
    private static IQueryable QueryAll(DbContext context, IEntityType type, QueryTrackingBehavior tracking)
    {
        if (type.FindOwnership() is not { PrincipalToDependent: { } owned } ownership)
        {
            return (IQueryable)((Delegate)SetOf<object>).Method.GetGenericMethodDefinition()
                .MakeGenericMethod(type.ClrType).Invoke(obj: null, [context, type, tracking])!;
        }

        IQueryable owners = QueryAll(context, ownership.PrincipalEntityType, tracking);
        ParameterExpression owner = Expression.Parameter(owners.ElementType);
        (string method, Type result) = owned.IsCollection
            ? (nameof(Queryable.SelectMany), typeof(IEnumerable<>).MakeGenericType(type.ClrType))
            : (nameof(Queryable.Select), type.ClrType);
        return Apply(owners, method, Expression.Lambda(Read(owner, owned, result), owner), type.ClrType);
    }

    // The values are in a member of a constant, so that they become parameters, and the query is compiled only once.
    private static MethodCallExpression IsAmong(Expression entity, IProperty part, EntityEntry[] entries)
    {
        var values = (IList)Activator.CreateInstance(typeof(List<>).MakeGenericType(part.ClrType))!;
        foreach (object? value in entries.Select(entry => entry.Property(part).CurrentValue).Distinct())
            values.Add(value);
        object holder = Activator.CreateInstance(typeof(Tuple<>).MakeGenericType(values.GetType()), values)!;
        return Expression.Call(
            typeof(Enumerable),
            nameof(Enumerable.Contains),
            [part.ClrType],
            Expression.Property(Expression.Constant(holder), nameof(Tuple<>.Item1)),
            Read(entity, part));
    }

    // Each part of a composite key is compared separately, so the query can also return untracked rows.
    private IQueryable FindRows(EntityEntry[] entries, QueryTrackingBehavior tracking)
    {
        ParameterExpression entity = Expression.Parameter(type.ClrType);
        Expression isTracked =
            _key.Select(Expression (part) => IsAmong(entity, part, entries)).Aggregate(Expression.AndAlso);
        return Apply(
            QueryAll(entries[0].Context, type, tracking), nameof(Queryable.Where),
            Expression.Lambda(isTracked, entity));
    }

    private IQueryable<object?[]> CreateQuery(EntityEntry[] entries)
    {
        ParameterExpression entity = Expression.Parameter(type.ClrType);
        NewArrayExpression values = Expression.NewArrayInit(
            typeof(object), columns.Select(column => Expression.Convert(Read(entity, column), typeof(object))));
        IQueryable rows = FindRows(entries, QueryTrackingBehavior.NoTracking);
        return (IQueryable<object?[]>)Apply(
            rows, nameof(Queryable.Select), Expression.Lambda(values, entity), typeof(object[]));
    }

    private ILookup<object?[], object?[]> IndexByKey(List<object?[]> rows)
    {
        int[] keyIndexes = [.. _key.Select(part => Array.IndexOf(columns, part))];
        ValueComparer[] comparers = [.. _key.Select(part => part.GetKeyValueComparer())];
        return rows.ToLookup(
            row => Array.ConvertAll(keyIndexes, place => row[place]),
            EqualityComparer<object?[]>.Create(
                (one, other) => comparers.Index().All(part => part.Item.Equals(one![part.Index], other![part.Index])),
                key => comparers.Index().Aggregate(
                    0, (hash, part) => HashCode.Combine(hash, part.Item.GetHashCode(key[part.Index]!)))));
    }

    private async Task<object?[]?> ReadOneAsync(EntityEntry entry, CancellationToken cancellationToken)
    {
        // Entity Framework's own query fails for a key in a complex type.
        if (_key.Any(part => part.DeclaringType is IComplexType))
            return await CreateQuery([entry]).SingleOrDefaultAsync(cancellationToken).ConfigureAwait(false);

        return await entry.GetDatabaseValuesAsync(cancellationToken).ConfigureAwait(false) is { } row
            ? Array.ConvertAll(columns, column => row[column])
            : null;
    }
}
