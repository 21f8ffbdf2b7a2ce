using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Catga.EntityFrameworkCore.Contexts;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>A failed login counts toward the lockout of its user, even if its transaction is rolled back.</summary>
/// <remarks>
/// A wrong password fails its command, which would undo the count that ASP.NET Core Identity has saved. This guard
/// stores that count again after the end of the transaction.
/// </remarks>
internal sealed class FailedLoginGuard(UnitOfWork work) : TransactionGuard
{
    private const string Count = "AccessFailedCount";
    private const string End = "LockoutEnd";

    private static readonly MethodInfo Store = ((Delegate)StoreAsync<object>).Method.GetGenericMethodDefinition();

    private Stack<KeyValuePair<(IEntityType, object?), Login>[]>? _saves;
    private Dictionary<(IEntityType Type, object? Id), Login>? _logins;

    /// <summary>Whether a nested command or an attempt was rolled back, which a commit does not show.</summary>
    private bool _hasRolledBack;

    internal override Action? OnBegun(DbContext context)
    {
        if (!context.Model.GetOrAddRuntimeAnnotationValue(
            "Catga:HasUsers", static model => model!.GetEntityTypes().Any(IsUser), context.Model))
        {
            return null;
        }

        context.SaveChangesFailed += RecordFailed;
        context.SavingChanges += RecordSaving;
        context.SavedChanges += RecordSaved;
        return () =>
        {
            context.SaveChangesFailed -= RecordFailed;
            context.SavingChanges -= RecordSaving;
            context.SavedChanges -= RecordSaved;
        };
    }

    internal override Action PrepareUndo() => () => _hasRolledBack = true;

    // A committed command must not seem to have failed. Any other one must not reveal an uncounted attempt.
    internal override async Task OnEndedAsync(TransactionOutcome outcome)
    {
        try
        {
            await KeepAsync(outcome).ConfigureAwait(false);
        }
        catch (Exception failure) when (outcome == TransactionOutcome.Committed)
        {
            work.Shared.LostChanges.ReportUncountedLogin(failure, work.Command);
        }
    }

    /// <summary>Writes each saved count again, if the user's row lacks that failure.</summary>
    /// <remarks>
    /// Concurrent logins save the same count, so a failure that was rolled back is added to the row's count. That needs
    /// a tracked user, because Identity attaches any other after it has counted.
    /// </remarks>
    private async Task KeepAsync(TransactionOutcome outcome)
    {
        if (_logins is null || (outcome == TransactionOutcome.Committed && !_hasRolledBack))
            return;

        foreach (((IEntityType type, object? id), Login login) in _logins.Where(each => each.Value.IsCounted))
        {
            // The last allowed failure resets the count. A lockout that an administrator sets rolls back.
            int added = outcome == TransactionOutcome.RolledBack ? int.Max(0, login.Count - login.Original) : 0;
            (int From, int To)? earlier = login.Count > 0 ? (0, added > 0 ? int.MaxValue : login.Count - 1)
                : login.End is not null && FindMaxAttempts() is { } max ? (max - 1, int.MaxValue)
                : null;
            if (earlier is not var (from, to) || !ScopeContexts.IsAlive(login.Context))
                continue;

            // An update can change only one table.
            ITypeBase table = type.GetMappingStrategy() == RelationalAnnotationNames.TpcMappingStrategy
                ? type
                : type.FindProperty(Count)!.DeclaringType;
            await ((Task)Store.MakeGenericMethod(table.ClrType)
                .Invoke(null, [KeyOf(type).Name, id, login, from, to, added])!).ConfigureAwait(false);
        }
    }

    private static IProperty KeyOf(IEntityType type) => type.FindPrimaryKey()!.Properties[0];

    private static bool IsUser(IEntityType type) => type.FindProperty(Count)?.ClrType == typeof(int)
        && type.FindProperty(End)?.ClrType == typeof(DateTimeOffset?) && type.FindPrimaryKey() is { Properties: [_] };

    private static async Task StoreAsync<TUser>(string key, object id, Login login, int from, int to, int added)
        where TUser : class
    {
        IQueryable<TUser> row = login.Context.Set<TUser>().IgnoreQueryFilters()
            .Where(user => Equals(EF.Property<object>(user, key), id))
            .Where(user => EF.Property<int>(user, Count) >= from && EF.Property<int>(user, Count) <= to);

        // Another request might have locked the user in the meantime. SQLite cannot tell which of two times is later.
        DateTimeOffset? end = await row.Select(user => EF.Property<DateTimeOffset?>(user, End)).FirstOrDefaultAsync()
            .ConfigureAwait(false);
        if (end > (login.End ?? DateTimeOffset.MinValue))
            return;

        DateTimeOffset? next = login.Count > 0 ? end : login.End;
        await row.Where(user => EF.Property<DateTimeOffset?>(user, End) == end).ExecuteUpdateAsync(changes => changes
            .SetProperty(
                user => EF.Property<int>(user, Count),
                user => added > 0 ? EF.Property<int>(user, Count) + added : login.Count)
            .SetProperty(user => EF.Property<DateTimeOffset?>(user, End), next)).ConfigureAwait(false);
    }

    // An interceptor can save again before the outer save has ended.
    private void RecordSaving(object? sender, SavingChangesEventArgs saving) => (_saves ??= []).Push(
    [
        .. from user in new TrackedEntries((DbContext)sender!).Unsaved
           where user.State == EntityState.Modified && IsUser(user.Metadata)
           let values = user.CurrentValues
           select KeyValuePair.Create(
               (user.Metadata, values[KeyOf(user.Metadata)]),
               new Login(user.Context, values.GetValue<int>(Count), values.GetValue<DateTimeOffset?>(End))
               { Original = user.OriginalValues.GetValue<int>(Count) }),
    ]);

    // A save that has failed can have an outdated count.
    private void RecordFailed(object? sender, SaveChangesFailedEventArgs failed) => _saves?.TryPop(out _);

    // A lockout resets the count and sets its end in one save. An administrator's reset and ban are separate saves.
    private void RecordSaved(object? sender, SavedChangesEventArgs saved)
    {
        foreach (((IEntityType, object?) user, Login login) in _saves?.TryPop(out var users) == true ? users : [])
        {
            Login? before = (_logins ??= []).GetValueOrDefault(user);
            _logins[user] = login with
            {
                Original = before?.Original ?? login.Original,
                IsCounted = before is null || login.Count > before.Count
                    || (login.Count == 0 && login.End != before.End && before.Count + 1 >= FindMaxAttempts())
                    || (before.IsCounted && (login.Count, login.End) == (before.Count, before.End)),
            };
        }
    }

    // This package does not depend on Identity.
    [SuppressMessage("ApiDesign", "RS0030", Justification = "The name is a constant.")]
    private int? FindMaxAttempts() =>
        Type.GetType("Microsoft.AspNetCore.Identity.IdentityOptions, Microsoft.Extensions.Identity.Core") is { } type
        && work.Services.GetService(typeof(IOptions<>).MakeGenericType(type)) is IOptions<object> options
        && type.GetProperty("Lockout")?.GetValue(options.Value) is { } lockout
            ? lockout.GetType().GetProperty("MaxFailedAccessAttempts")?.GetValue(lockout) as int?
            : null;

    /// <summary>The last saved values of a user, and whether they can stem from a failed login.</summary>
    private sealed record Login(DbContext Context, int Count, DateTimeOffset? End, bool IsCounted = false)
    {
        /// <summary>The count before the transaction, or the first saved one if the user was not tracked.</summary>
        internal int Original { get; init; }
    }
}
