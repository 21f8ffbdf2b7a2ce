using System.Collections.Concurrent;

namespace Catga.ResultTypes;

/// <summary>The unions of the package OneOf. The type of a case says whether it is a failure.</summary>
internal class OneOfResult(Type type, Type[]? cases = null) : ResultType(type)
{
    private readonly ConcurrentDictionary<Type, ResultType?> _kinds = new();

    /// <summary>The types of the cases, in their order.</summary>
    internal Type[] Cases { get; } = cases ?? FindCases(type);

    // A single case that cannot fail is the success. IOneOf itself can have any case.
    internal override Type[] UnknownCases => Leaves.Length == 0 ? [typeof(object)]
        : Leaves.Count(MaySucceed) > 1 ? Array.FindAll(Leaves, IsUnknown) : [];

    internal override Type ValueType =>
        Array.FindAll(Leaves, MaySucceed) is not [var only] || MayFail(only) ? typeof(object)
        : IsEmpty(only) ? typeof(Unit) : only;

    /// <summary>The cases, in which each nested union is replaced by its own cases.</summary>
    private Type[] Leaves => field ??= [.. Flatten([])];

    internal override object? ValueOf(object result) =>
        LeafOf(result) is var value && value is not null && IsEmpty(value.GetType()) ? Unit.Value : value;

    /// <summary>Returns the value of the case that a union holds.</summary>
    internal virtual object? CaseValueOf(object union) => Read(union, "Value");

    protected override CatgaError? ReadError(object result) => LeafOf(result) switch
    {
        null => null,
        CatgaError error => error,
        var value when IsOwn(value.GetType(), "NotFound") => CatgaError.NotFound("such item"),
        var value when IsOwnError(value.GetType()) => Describe(Read(value, "Value")),
        var value => KindOf(value.GetType())?.FindError(value),
    };

    private object? LeafOf(object union) =>
        CaseValueOf(union) is var value && value is not null && FindNested(value.GetType()) is { } nested
            ? nested.LeafOf(value)
            : value;

    // Two unions can contain each other.
    private IEnumerable<Type> Flatten(HashSet<Type> visited) => Cases.Where(visited.Add)
        .SelectMany(each => FindNested(each) is { Cases: [_, ..] } nested ? nested.Flatten(visited) : [each]);

    private OneOfResult? FindNested(Type each) =>
        KindOf(each) is OneOfResult { IsDeclared: false } nested ? nested : null;

    private ResultType? KindOf(Type each) => _kinds.GetOrAdd(each, OfResponse);

    private bool IsUnknown(Type each) => !MayFail(each) && !IsEmpty(each);

    // The result type of a library can be either.
    private bool MaySucceed(Type each) => !MayFail(each) || KindOf(each) is { IsDeclared: false };

    private bool MayFail(Type each) =>
        each == typeof(CatgaError) || IsOwn(each, "NotFound") || IsOwnError(each) || KindOf(each) is not null;

    private static bool IsOwnError(Type each) => IsOwn(each, "Error") || IsOwn(each, "Error`1");

    private static bool IsOwn(Type each, string name) => each.Namespace == "OneOf.Types" && each.Name == name;

    // A class of the application derives from OneOfBase<…>.
    private static Type[] FindCases(Type? union) =>
        union is null ? [] : union.Namespace == "OneOf" ? union.GenericTypeArguments : FindCases(union.BaseType);
}
