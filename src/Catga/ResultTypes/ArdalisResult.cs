using System.Reflection;

namespace Catga.ResultTypes;

/// <summary>The results of the package Ardalis.Result.</summary>
internal sealed class ArdalisResult(Type type) : ResultType(type)
{
    // A paged result is returned whole, because its paging numbers are outside its value.
    internal override object? ValueOf(object result) =>
        Read(result, "PagedInfo") is null ? base.ValueOf(result) : result;

    internal override bool LacksValue(object result, PropertyInfo member) => false;

    protected override CatgaError? ReadError(object result)
    {
        string? code = $"{Read(result, "Status")}" switch
        {
            "Ok" or "Created" or "NoContent" => null,
            "Invalid" => CatgaErrorCodes.Invalid,
            "NotFound" => CatgaErrorCodes.NotFound,
            "Conflict" => CatgaErrorCodes.Conflict,
            "Unauthorized" => CatgaErrorCodes.Unauthorized,
            "Forbidden" => CatgaErrorCodes.Forbidden,
            "Unavailable" => CatgaErrorCodes.Unavailable,
            "CriticalError" => CatgaErrorCodes.HandlerFailed,
            _ => Read(result, "IsSuccess") is true ? null : CatgaErrorCodes.Refused,
        };
        return code is null ? null
            : code == CatgaErrorCodes.Invalid && ReadAll(result, "ValidationErrors") is [_, ..] fields
                ? CreateInvalid(fields, "Identifier", "ErrorMessage")
            : Create(code, ReadAll(result, "Errors"));
    }
}
