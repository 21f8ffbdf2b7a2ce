using System.Collections;
using System.Collections.Concurrent;
using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Catga.Behaviors;

/// <summary>Validates one request and everything that it contains, using the run-time types.</summary>
/// <remarks>
/// <para>
/// An object that several others contain is checked once, so the time grows with the size of the request. In a large
/// request, small valid objects are not tracked, because this would take more memory than the request itself.
/// </para>
/// <para>
/// A getter can also create a new object on each call, and such getters can form an infinite chain. To detect these
/// objects, each getter that is not an auto-property is called twice. A created object is validated too, unless it has
/// the type of its owner. The objects that it creates in turn are not validated.
/// </para>
/// <para>
/// Microsoft.Extensions.Validation does not replace this class: it throws an exception for such a getter, and it does
/// not look into dictionaries, tuples and lists of lists.
/// </para>
/// </remarks>
internal sealed class RequestGraphValidator
{
    /// <summary>The maximum nesting depth of objects and lists.</summary>
    internal const int MaxDepth = 500;

    /// <summary>How many items are checked in a sequence that a getter computes, because it may never end.</summary>
    private const int MaxComputedItems = 1_000;

    /// <summary>How many errors are listed. The check ends when it has found more.</summary>
    private const int MaxErrors = 100;

    /// <summary>How many visited objects are tracked regardless of their size.</summary>
    private const int AlwaysRemembered = 10_000;

    /// <summary>The maximum number of values in an object that is revalidated instead of tracked.</summary>
    private const int MaxRepeatedSteps = 64;

    private readonly ConcurrentDictionary<Type, AnnotatedType> _types;
    private readonly List<(string Field, string Message)> _errors = [];
    private readonly HashSet<object> _containedObjects = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<object> _computedObjects = new(ReferenceEqualityComparer.Instance);
    private readonly object _request;
    private readonly IServiceProvider? _services;
    private PendingRules? _pending;
    private long _steps;

    private RequestGraphValidator(
        object request, ConcurrentDictionary<Type, AnnotatedType> types, IServiceProvider? services)
    {
        _request = request;
        _types = types;
        _services = services;
    }

    private bool IsFull => _errors.Count > MaxErrors;

    private int PendingCount => _pending?.Count ?? 0;

    /// <summary>Applies the synchronous rules to a request, and adds new types to the known ones.</summary>
    /// <returns>Null if the request is valid. Otherwise, <see cref="FinishAsync"/> gives the result.</returns>
    internal static RequestGraphValidator? Start(
        object request, ConcurrentDictionary<Type, AnnotatedType> types, IServiceProvider? services)
    {
        if (TypeOf(request, types).IsEmpty)
            return null;

        RequestGraphValidator validator = new(request, types, services);
        validator.Check(request, request, ValuePath.Request);
        return validator is { _errors.Count: 0, _pending: null } ? null : validator;
    }

    /// <summary>Applies the remaining rules. Returns null if the request is valid.</summary>
    internal async ValueTask<CatgaError?> FinishAsync(CancellationToken cancellationToken)
    {
        if (_pending is not null && !IsFull)
            await _pending.RunAsync(Report, cancellationToken).ConfigureAwait(false);
        if (_errors.Count == 0)
            return null;

        CatgaError refusal = CatgaError.Invalid(_errors.Take(MaxErrors)
            .GroupBy(error => error.Field, StringComparer.Ordinal)
            .ToDictionary(
                field => field.Key,
                IReadOnlyList<string> (field) => [.. field.Select(error => error.Message)],
                StringComparer.Ordinal));
        return IsFull
            ? refusal with { Message = $"{refusal.Message} Only the first {MaxErrors} errors are listed." }
            : refusal;
    }

    private static AnnotatedType TypeOf(object value, ConcurrentDictionary<Type, AnnotatedType> types) =>
        types.GetOrAdd(value.GetType(), static type => new AnnotatedType(type));

    /// <summary>Checks a value. It differs from <paramref name="again"/> if a getter has created it.</summary>
    private void Check(object? value, object? again, ValuePath path)
    {
        long stepsBefore = ++_steps;
        if (value is null || IsFull || TypeOf(value, _types) is not { IsEmpty: false } type)
            return;

        bool isCreated = !ReferenceEquals(value, again);
        if (isCreated && !type.IsFrameworkType && (path.IsComputed || value.GetType() == path.Owner))
            return;

        bool isComputed = isCreated || path.IsComputed;
        if (!IsFirstVisit(value, isComputed))
            return;
        if (path.Depth > MaxDepth)
        {
            _errors.Add((path.NameOf(""), $"The value is nested more than {MaxDepth} levels deep."));
            return;
        }

        int errorsBefore = _errors.Count;
        int pendingBefore = PendingCount;
        foreach (AnnotatedProperty property in type.Properties)
            CheckProperty(value, property, path, isComputed);
        if (type.HasItems)
            CheckItems(value, isCreated ? again : null, type, path, isComputed);

        // As in the rest of .NET, rules for the whole object can rely on valid properties.
        if (_errors.Count == errorsBefore && (type.Attributes.Length > 0 || type.ValidatesItself))
            CheckWhole(value, type, path, pendingBefore);

        if (value is ValueType)
            return;

        // A tracked object costs its parent only one step on the next visit.
        HashSet<object> visited = isComputed ? _computedObjects : _containedObjects;
        bool isSmall = _steps - stepsBefore < MaxRepeatedSteps && _errors.Count == errorsBefore;
        if (isSmall && visited.Count > AlwaysRemembered)
            visited.Remove(value);
        else
            _steps = stepsBefore;
    }

    private void CheckWhole(object value, AnnotatedType type, ValuePath path, int pendingBefore)
    {
        ValidationContext context = ContextOf(value);
        if (type.HasAsyncRules || PendingCount > pendingBefore)
        {
            (_pending ??= new()).Add(path, pendingBefore, token => ValidateWholeAsync(context, type, token));
            return;
        }

        List<ValidationResult> failures = Validate(value, context, type.Attributes);
        Report(path, failures is [] && value is IValidatableObject own ? own.Validate(context) : failures);
    }

    private bool IsFirstVisit(object value, bool isComputed) =>
        value is ValueType
        || (isComputed
            ? !_containedObjects.Contains(value) && _computedObjects.Add(value)
            : _containedObjects.Add(value));

    private void CheckProperty(object owner, AnnotatedProperty property, ValuePath path, bool isComputed)
    {
        object? value;
        object? again;
        try
        {
            value = property.Read(owner);
            again = property.IsStored || !property.CanHoldRules ? value : property.Read(owner);
        }
        catch (Exception failure)
        {
            // A getter that throws is an error only if the property has validation rules.
            if (!isComputed && property.DeclaresRules)
                _errors.Add((path.NameOf(property.Name), $"The value cannot be read ({failure.GetType().Name})."));
            return;
        }

        try
        {
            if (!property.Accepts(value))
                CheckAttributes(value, property, ContextOf(owner, property.Name), path);
        }
        catch (Exception failure) when (failure is OverflowException or ArgumentException)
        {
            // If the range itself has invalid limits, formatting its message throws the exception again.
            if (property.FindRangeThatThrows(value) is not { } range)
                throw;
            _errors.Add((path.NameOf(property.Name), range.FormatErrorMessage(property.Name)));
        }

        if (property.CanHoldRules)
            Check(value, again, path.Property(property.Name, owner.GetType(), isComputed));
    }

    // As in the rest of .NET, an asynchronous annotation sees only a value that the others accept.
    private void CheckAttributes(object? value, AnnotatedProperty property, ValidationContext context, ValuePath path)
    {
        List<ValidationResult> failures = Validate(value, context, property.SyncAttributes);
        Report(path, failures);
        if (failures is [] && property.AsyncAttributes is [_, ..] rules)
            (_pending ??= new()).Add(path, PendingCount, token => ValidateAsync(value, context, rules, token));
    }

    private void CheckItems(object list, object? again, AnnotatedType type, ValuePath path, bool isComputed)
    {
        bool isKey = list is not ITuple;
        if (again is null)
        {
            foreach ((object name, object? item) in ItemsOf(list).TakeWhile(_ => !IsFull))
                Check(item, item, path.Item(name, isKey, isComputed));
            return;
        }

        // The list is new at each call, but its items can still be those that the request contains.
        foreach (((object name, object? item), (_, object? same)) in ItemsOf(list).Zip(ItemsOf(again))
            .Take(type.IsCollection ? int.MaxValue : MaxComputedItems).TakeWhile(_ => !IsFull))
        {
            Check(item, same, path.Item(name, isKey, path.IsComputed));
        }
    }

    private static IEnumerable<(object Name, object? Item)> ItemsOf(object list)
    {
        if (list is ITuple tuple)
        {
            for (int index = 0; index < tuple.Length; index++)
                yield return ($"Item{index + 1}", tuple[index]);
        }
        else if (list is IDictionary dictionary)
        {
            foreach (DictionaryEntry entry in dictionary)
            {
                yield return (entry.Key, entry.Key);
                yield return (entry.Key, entry.Value);
            }
        }
        else if (!IsEmptyStruct(list))
        {
            int index = 0;
            foreach (object? item in (IEnumerable)list)
                yield return (index++, item);
        }
    }

    // The default value of ImmutableArray and of ArraySegment throws an exception when it is enumerated.
    [UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "The type has an instance already.")]
    private static bool IsEmptyStruct(object list) =>
        list is ValueType && list.Equals(RuntimeHelpers.GetUninitializedObject(list.GetType()));

    /// <summary>Adds errors, and returns whether there is room for more.</summary>
    private bool Report(ValuePath path, IEnumerable<ValidationResult> results)
    {
        _errors.AddRange((
            from result in results
            where result != ValidationResult.Success
            from member in result.MemberNames.DefaultIfEmpty("")
            select (path.NameOf(member), result.ErrorMessage ?? "The value is not valid.")).Take(MaxErrors + 1));
        return !IsFull;
    }

    private static async Task<List<ValidationResult>> ValidateWholeAsync(
        ValidationContext context, AnnotatedType type, CancellationToken cancellationToken)
    {
        object value = context.ObjectInstance;
        List<ValidationResult> failures =
            await ValidateAsync(value, context, type.Attributes, cancellationToken).ConfigureAwait(false);
        return (failures, value) switch
        {
            ([], IAsyncValidatableObject own) => await own.ValidateAsync(context, cancellationToken)
                .Where(result => result != ValidationResult.Success).Take(MaxErrors + 1)
                .ToListAsync(cancellationToken).ConfigureAwait(false),
            ([], IValidatableObject own) =>
                [.. own.Validate(context).Where(result => result != ValidationResult.Success).Take(MaxErrors + 1)],
            _ => failures,
        };
    }

    // The validator of .NET would start all asynchronous annotations of a value at once.
    private static async Task<List<ValidationResult>> ValidateAsync(
        object? value, ValidationContext context, ValidationAttribute[] rules, CancellationToken cancellationToken)
    {
        List<ValidationResult> failures =
            Validate(value, context, Array.FindAll(rules, rule => rule is not AsyncValidationAttribute));
        foreach (AsyncValidationAttribute rule in failures is [] ? rules.OfType<AsyncValidationAttribute>() : [])
        {
            if (await rule.GetValidationResultAsync(value, context, cancellationToken).ConfigureAwait(false)
                is { } failure)
            {
                failures.Add(failure);
            }
        }

        return failures;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = AnnotationDetector.IsPreserved)]
    private static List<ValidationResult> Validate(
        object? value, ValidationContext context, ValidationAttribute[] rules)
    {
        List<ValidationResult> results = [];
        Validator.TryValidateValue(value!, context, results, rules);
        return results;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = AnnotationDetector.IsPreserved)]
    private ValidationContext ContextOf(object value, string? member = null) =>
        new(value, _services, items: null) { MemberName = member };
}
