using System.Reflection;

namespace Catga.ResultTypes;

/// <summary>The results of the package ErrorOr.</summary>
internal sealed class ErrorOrResult(Type type) : ResultType(type)
{
    /// <summary>Returns the codes that the application has given to the errors of a failure.</summary>
    internal static string[] CodesOf(object result) =>
        Array.ConvertAll(ReadAll(result, "Errors"), error => $"{Read(error, "Code")}");

    internal override bool LacksValue(object result, PropertyInfo member) =>
        Read(result, "IsError") is true ? member.Name is "Value" : member.Name is "Errors" or "FirstError";

    protected override CatgaError? ReadError(object result)
    {
        if (Read(result, "IsError") is not true)
            return null;

        object[] errors = ReadAll(result, "Errors");
        string[] kinds = Array.ConvertAll(errors, error => $"{Read(error, "Type")}");
        string? code = Array.Find(kinds, kind => kind != "Validation") switch
        {
            null => null,
            "NotFound" => CatgaErrorCodes.NotFound,
            "Conflict" => CatgaErrorCodes.Conflict,
            "Unauthorized" => CatgaErrorCodes.Unauthorized,
            "Forbidden" => CatgaErrorCodes.Forbidden,
            "Unexpected" => CatgaErrorCodes.HandlerFailed,
            _ => CatgaErrorCodes.Refused,
        };
        return code is null
            ? CreateInvalid(errors, "Code", "Description")
            : Create(code, errors.Select(error => Read(error, "Description")));
    }
}
