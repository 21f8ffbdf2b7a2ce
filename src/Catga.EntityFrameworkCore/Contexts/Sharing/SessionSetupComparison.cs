using System.Data;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Compares how two contexts configure a database session after they connect.</summary>
/// <remarks>
/// An interceptor can set a role or a tenant for row-level security. It is not called for a borrowed connection, so its
/// context would read with the rights of the lender.
/// </remarks>
internal static class SessionSetupComparison
{
    internal static bool IsAlike(DbContext borrower, DbContext lender)
    {
        IInterceptor[] own = InterceptorsOf(borrower);
        IInterceptor[] other = InterceptorsOf(lender);
        return own.Length == other.Length && own.Zip(other, AreEqual).All(static isEqual => isEqual)
            && (borrower.Database.GetDbConnection() is not { State: ConnectionState.Open } open
                || open == lender.Database.GetDbConnection());
    }

    /// <summary>Whether both have the same Npgsql data source, or none. A source can configure sessions too.</summary>
    internal static bool HaveSameSource(DbContext borrower, DbContext lender) => SourceOf(borrower) == SourceOf(lender);

    /// <summary>Whether the application has no session setup that could depend on the caller.</summary>
    internal static bool HasNoSetup(DbContext context) => InterceptorsOf(context).Length == 0;

    private static object? SourceOf(DbContext context)
    {
        var provider = RelationalOptionsExtension.Extract(context.GetService<IDbContextOptions>());
        return provider.GetType().GetProperty("DataSource")?.GetValue(provider);
    }

    private static IInterceptor[] InterceptorsOf(DbContext context) =>
    [
        .. (context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors ?? [])
            .Where(each => each is IDbConnectionInterceptor or IDbTransactionInterceptor
                && each.GetType().Assembly != typeof(SessionSetupComparison).Assembly),
    ];

    private static bool AreEqual(IInterceptor one, IInterceptor other) =>
        one.GetType() == other.GetType() && HaveEqualFields(one.GetType(), one, other);

    private static bool HaveEqualFields(Type? type, object one, object other) => type is null || (Array.TrueForAll(
        type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic),
        field => Equals(field.GetValue(one), field.GetValue(other))) && HaveEqualFields(type.BaseType, one, other));
}
