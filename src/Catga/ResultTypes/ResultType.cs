using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Catga.ResultTypes;

/// <summary>Reads a response that is itself a success or a failure. The base class handles custom types.</summary>
/// <remarks>The derived classes know their libraries only by the names of public members.</remarks>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = IsPreserved)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = IsPreserved)]
internal class ResultType(Type type)
{
    internal const string IsPreserved = "The generator keeps the members of result types.";

    /// <summary>Whether the application has implemented <see cref="IResultType"/>.</summary>
    internal bool IsDeclared => type.IsAssignableTo(typeof(IResultType));

    /// <summary>The cases that count as successes, although one of them may be meant as a failure.</summary>
    internal virtual Type[] UnknownCases => [];

    /// <summary>The type of what <see cref="ValueOf"/> returns.</summary>
    internal virtual Type ValueType => FindProperty(type, "Value")?.PropertyType is not { } value
        ? IsDeclared ? type : typeof(Unit)
        : value == type || IsEmpty(value) ? typeof(Unit) : value;

    /// <summary>Returns the reader for a type; null if it is not a known or declared result type.</summary>
    internal static ResultType? Of(Type type)
    {
        foreach (Type each in type.GetInterfaces().Append(type))
        {
            (ResultType? known, string member) = each.FullName switch
            {
                "ErrorOr.IErrorOr" => (new ErrorOrResult(type), "Errors"),
                "Ardalis.Result.IResult" => (new ArdalisResult(type), "Status"),
                "FluentResults.IResultBase" => (new FluentResult(type), "Errors"),
                "OneOf.IOneOf" => (new OneOfResult(type), "Value"),
                "CSharpFunctionalExtensions.IResult" => (new FunctionalResult(type), "IsFailure"),
                "Microsoft.AspNetCore.Http.IResult" when !type.IsAssignableTo(typeof(IResultType)) =>
                    (new HttpResult(type), ""),
                _ => ((ResultType?)null, ""),
            };
            if (known is not null && (type.IsInterface || member is "" || FindProperty(type, member) is not null))
                return known;
        }

        return UnionResult.FindFactories(type).Length > 0 ? new UnionResult(type)
            : type.IsAssignableTo(typeof(IResultType)) ? new(type) : null;
    }

    /// <summary>Returns the reader for a response, which can be a nullable result type.</summary>
    internal static ResultType? OfResponse(Type type) => Of(Nullable.GetUnderlyingType(type) ?? type);

    /// <summary>Returns what <see cref="RecognizeResultTypeAttribute"/> says; null if there is none.</summary>
    internal static bool? FindChoice(Type? request) => FindAttribute(request)?.IsRecognized;

    /// <summary>Returns the attribute of a request, or else that of its assembly.</summary>
    internal static RecognizeResultTypeAttribute? FindAttribute(Type? request) => request is null
        ? null
        : AttributeReader.Find<RecognizeResultTypeAttribute>(request)
            ?? AttributeReader.Find<RecognizeResultTypeAttribute>(request.Assembly);

    /// <summary>Whether a type has the members of a result type, so that Catga may be missing its failures.</summary>
    internal static bool LooksLikeOne(Type type) =>
        Array.Exists(type.GetProperties(), static member => member.PropertyType == typeof(bool) && member.Name
            is "IsSuccess" or "IsSuccessful" or "Success" or "Succeeded" or "IsOk" or "IsSucc" or "IsRight"
            or "IsFailure" or "IsFailed" or "Failed" or "IsError" or "HasError" or "HasErrors")
        || (type.Namespace is "ErrorOr" or "Ardalis.Result" or "FluentResults" or "OneOf" && !type.IsEnum);

    /// <summary>
    /// Whether a type that <see cref="LooksLikeOne"/> also has a name or a member that leaves no doubt.
    /// </summary>
    internal static bool DescribesErrors(Type type) => type.Name.Split('`')[0] is "Result"
        || Array.Exists(type.GetProperties(), static member =>
            member.Name.StartsWith("Error", StringComparison.Ordinal) || member.Name
                is "Message" or "Messages" or "Reason" or "Problem" or "Problems" or "Exception" or "Failure"
                or "Failures" or "FailureReason" or "ValidationErrors");

    /// <summary>Whether a case of a union is an exception, is named like an error, or is a list of those.</summary>
    internal static bool IsError(Type type) => type.IsAssignableTo(typeof(Exception))
        || Array.Exists(
            ["Error", "Errors", "Failure", "Failed"],
            end => type.Name.Split('`', '[')[0].EndsWith(end, StringComparison.Ordinal))
        || (type.GenericTypeArguments is [var item] && IsError(item));

    internal CatgaError? FindError(object? result) =>
        result is IResultType declared ? declared.ToError() : result is null ? null : ReadError(result);

    /// <summary>Returns the content of a success, or <see cref="Unit"/> if it has none.</summary>
    internal virtual object? ValueOf(object result) => ValueType == typeof(Unit) ? Unit.Value
        : ValueType == type ? result : Read(result, "Value");

    /// <summary>Whether a property has no value for this result. Its getter would throw, or return a dummy.</summary>
    internal virtual bool LacksValue(object result, PropertyInfo member)
    {
        try
        {
            _ = member.GetValue(result);
            return false;
        }
        catch (TargetInvocationException)
        {
            return true;
        }
    }

    internal static object? Read(object source, string name) => FindProperty(source.GetType(), name)?.GetValue(source);

    protected virtual CatgaError? ReadError(object result) => null;

    /// <summary>Describes an error whose type is defined by the application, not by the library.</summary>
    protected static CatgaError Describe(object? error) => error as CatgaError
        ?? (error as IResultType)?.ToError()
        ?? Create(CatgaErrorCodes.Refused, [error is null ? null : Read(error, "Message") ?? error]);

    protected static CatgaError Create(string code, IEnumerable<object?> messages) =>
        new(code, string.Join(' ', messages).Trim() is { Length: > 0 } text ? text : "The request has failed.");

    protected static CatgaError CreateInvalid(IEnumerable<object> errors, string field, string message) =>
        CatgaError.Invalid(errors.GroupBy(error => $"{Read(error, field)}", StringComparer.Ordinal).ToDictionary(
            group => group.Key,
            IReadOnlyList<string> (group) => [.. group.Select(error => $"{Read(error, message)}")],
            StringComparer.Ordinal));

    protected static object[] ReadAll(object source, string name) =>
        [.. (Read(source, name) as System.Collections.IEnumerable)?.Cast<object>() ?? []];

    /// <summary>Whether a type only marks a success.</summary>
    protected static bool IsEmpty(Type value) => value.FullName
        is "ErrorOr.Success" or "ErrorOr.Created" or "ErrorOr.Updated" or "ErrorOr.Deleted" or "OneOf.Types.Success";

    // GetProperty throws if a derived class hides a property of its base class, so search all.
    protected static PropertyInfo? FindProperty(Type owner, string name) =>
        Array.Find(owner.GetProperties(), member => member.Name == name);

    /// <summary>Caches the lookup for each response type.</summary>
    internal static class For<TResponse>
    {
        internal static readonly ResultType? Type = OfResponse(typeof(TResponse));

        /// <summary>Finds the failure in a response. A type that derives from its declared type can be one.</summary>
        internal static CatgaError? FindError(TResponse response) => Type is not null ? Type.FindError(response)
            : !typeof(TResponse).IsValueType && response is IResultType derived ? derived.ToError() : null;
    }
}
