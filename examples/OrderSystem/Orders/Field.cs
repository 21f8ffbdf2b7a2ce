using System.ComponentModel.DataAnnotations;

namespace OrderSystem.Orders;

/// <summary>Creates validation errors that use the JSON names of a request's fields.</summary>
internal static class Field
{
    public static ValidationResult[] Require(bool isValid, string field, string rule) =>
        isValid ? [] : [new($"{field} {rule}.", [field])];

    public static ValidationResult[] RequireText(string field, string? text, int longest) =>
        string.IsNullOrWhiteSpace(text) ? Require(isValid: false, field, "must not be blank") :
        [
            .. Require(text.Length <= longest, field, $"must have at most {longest} characters, but has {text.Length}"),

            // PostgreSQL cannot store this character, and the shop accepts the same orders on every engine.
            .. Require(!text.Contains('\0', StringComparison.Ordinal), field, "must not contain a null character"),
        ];
}
