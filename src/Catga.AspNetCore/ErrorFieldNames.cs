using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using JsonOptions = Microsoft.AspNetCore.Http.Json.JsonOptions;

namespace Catga.AspNetCore;

/// <summary>Gives the fields of an error the names that the client has used, such as <c>lines[0].count</c>.</summary>
internal static partial class ErrorFieldNames
{
    // An index or a key in brackets, or the name of a member.
    [GeneratedRegex(@"\[[^\]]*\]|\.?\w+(?![^\[]*\])", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Step { get; }

    /// <summary>Converts the field names. Without the type of the request, only the naming policy applies.</summary>
    internal static Dictionary<string, string[]> Convert(
        IReadOnlyDictionary<string, IReadOnlyList<string>> details, Type? request, HttpContext context)
    {
        JsonSerializerOptions json =
            context.RequestServices.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions;
        return details
            .GroupBy(field => ToJsonPath(field.Key, request, json), field => field.Value, StringComparer.Ordinal)
            .ToDictionary(field => field.Key, field => field.SelectMany(messages => messages).ToArray());
    }

    private static string ToJsonPath(string field, Type? request, JsonSerializerOptions json)
    {
        // A header, such as Idempotency-Key, keeps its name.
        if (field.Contains('-'))
            return field;

        Type[] types = request is null ? [] : [request];
        return Step.Replace(field, step =>
        {
            JsonTypeInfo[] owners = [.. types.SelectMany(type => ContractsOf(type, json))];
            if (step.Value is ['[', ..])
            {
                types = [.. owners.Select(list => list.ElementType).OfType<Type>()];
                return step.Value;
            }

            // The only property of a union holds its case, which JSON writes in the place of the union.
            if (owners is [{ Kind: JsonTypeInfoKind.Union } union])
            {
                types = [.. union.UnionCases.Select(each => each.CaseType)];
                return step.Value is ".Value" ? "" : Rename(step.Value, member: null, json);
            }

            JsonPropertyInfo? member = owners.SelectMany(owner => owner.Properties)
                .FirstOrDefault(each => (each.AttributeProvider as MemberInfo)?.Name == step.Value.TrimStart('.'));
            types = member is null ? [] : [member.PropertyType];
            return Rename(step.Value, member, json);
        });
    }

    private static string Rename(string step, JsonPropertyInfo? member, JsonSerializerOptions json)
    {
        string name = step.TrimStart('.');
        return step[..^name.Length] + (member?.Name ?? json.PropertyNamingPolicy?.ConvertName(name) ?? name);
    }

    private static JsonTypeInfo[] ContractsOf(Type type, JsonSerializerOptions json)
    {
        try
        {
            return json.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out JsonTypeInfo? contract)
                ? [contract, .. DerivedOf(contract)]
                : [];
        }
        catch (Exception failure) when (failure is InvalidOperationException or NotSupportedException)
        {
            // A request can have members that are never JSON.
            return [];
        }
    }

    private static IEnumerable<JsonTypeInfo> DerivedOf(JsonTypeInfo contract) =>
        (contract.PolymorphismOptions?.DerivedTypes ?? [])
            .Select(derived => contract.Options.GetTypeInfo(derived.DerivedType));
}
