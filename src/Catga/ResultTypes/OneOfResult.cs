namespace Catga.ResultTypes;

/// <summary>The unions of the package OneOf. The type of a case says whether it is a failure.</summary>
internal class OneOfResult(Type type, Type[]? cases = null) : ResultType(type)
{
    /// <summary>The types of the cases, in their order.</summary>
    internal Type[] Cases { get; } = cases ?? FindCases(type);

    internal override bool HasFailures => Array.Exists(Cases, MayFail);

    // A single case that cannot fail is the success. IOneOf itself can have any case.
    internal override Type[] UnknownCases => Cases.Length == 0 ? [typeof(object)]
        : Cases.Count(each => !MayFail(each)) > 1 ? Array.FindAll(Cases, IsUnknown) : [];

    internal override Type ValueType =>
        Array.FindAll(Cases, each => !MayFail(each)) is not [var only] ? typeof(object)
        : IsEmpty(only) ? typeof(Unit) : only;

    internal override object? ValueOf(object result) =>
        Read(result, "Value") is var value && value is not null && IsEmpty(value.GetType()) ? Unit.Value : value;

    protected override CatgaError? ReadError(object result) => Read(result, "Value") switch
    {
        IResultType declared => declared.ToError(),
        CatgaError error => error,
        { } value when IsOwn(value.GetType(), "NotFound") => CatgaError.NotFound("such item"),
        { } value when MayFail(value.GetType()) => Describe(Read(value, "Value")),
        _ => null,
    };

    private static bool IsUnknown(Type each) => !MayFail(each) && !IsEmpty(each);

    private static bool MayFail(Type each) =>
        each == typeof(CatgaError) || each.IsAssignableTo(typeof(IResultType))
        || IsOwn(each, "NotFound") || IsOwn(each, "Error") || IsOwn(each, "Error`1");

    private static bool IsOwn(Type each, string name) => each.Namespace == "OneOf.Types" && each.Name == name;

    // A class of the application derives from OneOfBase<…>.
    private static Type[] FindCases(Type? union) =>
        union is null ? [] : union.Namespace == "OneOf" ? union.GenericTypeArguments : FindCases(union.BaseType);
}
