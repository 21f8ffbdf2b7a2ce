using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Catga.ResultTypes;

/// <summary>The results of the package FluentResults.</summary>
internal sealed class FluentResult(Type type) : ResultType(type)
{
    /// <summary>The metadata key that preserves an error's code, because its class is not serialized.</summary>
    private const string CodeKey = "Catga.Code";

    // These two lists are subsets of Reasons.
    internal override bool LacksValue(object result, PropertyInfo member) =>
        member.Name is "Errors" or "Successes"
        || (member.Name is "Value" && IsFailed(result) && !NeedsValue(result, member.PropertyType));

    internal static bool IsFailed(object result) => Read(result, "IsFailed") is true;

    /// <summary>Reads the value of a failure, where the getter of <c>Value</c> throws.</summary>
    internal static object? GetValue(object result) => Read(result, "ValueOrDefault");

    /// <summary>Lists the reasons without their classes, because JSON must not specify a type to create.</summary>
    internal static Reason[] GetReasons(object result)
    {
        object[] errors = ReadAll(result, "Errors");
        return Array.ConvertAll(ReadAll(result, "Reasons"), reason =>
        {
            Dictionary<string, object> metadata = new(MetadataOf(reason), StringComparer.Ordinal);
            if ((reason as IResultType)?.ToError() is { } declared)
                metadata[CodeKey] = declared.Code;
            return new Reason(errors.Contains(reason), $"{Read(reason, "Message")}", metadata);
        });
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Only where the program allows reflection.")]
    [UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "Only where the program allows reflection.")]
    internal static void AddReasons(object result, Reason[] reasons)
    {
        var list = (IList)Read(result, "Reasons")!;
        Assembly library = list.GetType().GenericTypeArguments[0].Assembly;
        foreach (Reason reason in reasons)
        {
            Type plain = library.GetType($"FluentResults.{(reason.IsError ? "Error" : "Success")}", true)!;
            object created = Activator.CreateInstance(plain, reason.Message)!;
            foreach ((string key, object value) in reason.Metadata)
                MetadataOf(created)[key] = value;
            list.Add(created);
        }
    }

    protected override CatgaError? ReadError(object result) => ReadAll(result, "Errors") switch
    {
        [] => null,
        [IResultType first, ..] => Describe(first),
        var errors => Create(
            MetadataOf(errors[0]).GetValueOrDefault(CodeKey)?.ToString() ?? CatgaErrorCodes.Refused,
            errors.Select(error => Read(error, "Message"))),
    };

    // Ok(value).WithError(…) keeps its value. In version 3, only the setter of Value can restore it.
    private static bool NeedsValue(object result, Type value) =>
        FindProperty(result.GetType(), "ValueOrDefault") is { CanWrite: false }
        && !RuntimeHelpers.Equals(GetValue(result), ResultTypeJsonContracts.DefaultOf(value));

    private static Dictionary<string, object> MetadataOf(object reason) =>
        Read(reason, "Metadata") as Dictionary<string, object> ?? [];

    /// <summary>An error or a success, as it is stored and forwarded.</summary>
    internal sealed record Reason(bool IsError, string Message, Dictionary<string, object> Metadata);
}
