using Microsoft.CodeAnalysis;

namespace Catga.Cluster.Analyzers;

/// <summary>Checks from its declaration whether System.Text.Json can write a type and read it back.</summary>
internal static class JsonSerializabilityChecker
{
    private static readonly SymbolDisplayFormat Short = SymbolDisplayFormat.CSharpShortErrorMessageFormat;

    /// <summary>Returns why a type cannot be serialized, as the end of a sentence; null if it can.</summary>
    internal static string? Explain(ITypeSymbol type) =>
        Explain(type, type.Name, new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default));

    private static string? Explain(ITypeSymbol type, string path, HashSet<ITypeSymbol> seen)
    {
        switch (type)
        {
            case IArrayTypeSymbol array:
                return array.Rank > 1
                    ? $"{path} is an array of {array.Rank} dimensions"
                    : Explain(array.ElementType, path, seen);
            case { TypeKind: TypeKind.Delegate }:
                return $"{path} is a delegate";
            case IPointerTypeSymbol or IFunctionPointerTypeSymbol:
                return $"{path} is a pointer";
            case INamedTypeSymbol named when seen.Add(named):
                return ExplainNamed(named, path, seen);
            default:
                return null;
        }
    }

    private static string? ExplainNamed(INamedTypeSymbol type, string path, HashSet<ITypeSymbol> seen)
    {
        if (type.TypeArguments.Select(argument => Explain(argument, path, seen)).FirstOrDefault(why => why is not null)
            is { } inside)
        {
            return inside;
        }

        if (JsonMembers.IsOfTheFramework(type))
            return ExplainFramework(type, path);
        if (type.TypeKind == TypeKind.Enum || JsonMembers.HasConverter(type) || ResultSymbols.Contains(type))
            return null;
        if (type.TypeKind == TypeKind.Interface
            || (type is { IsAbstract: true, IsClosed: false }
                && !JsonMembers.HasAttribute(type, "JsonPolymorphicAttribute")
                && !JsonMembers.HasAttribute(type, "JsonDerivedTypeAttribute")))
        {
            return $"{path} is {(type.TypeKind == TypeKind.Interface ? "an interface" : "an abstract class")}, which "
                + "cannot be deserialized from JSON";
        }

        if (type.AllInterfaces.Any(each => each.SpecialType == SpecialType.System_Collections_IEnumerable))
        {
            return JsonMembers.FindOwnMember(type) is not { } own ? null
                : $"{path} is a collection, whose member '{own.Name}' is not part of the JSON";
        }

        if (!type.IsAbstract && JsonMembers.ExplainCreation(type) is { } problem)
            return $"{path} can be serialized but not deserialized: {type.Name} {problem}";
        if (!type.IsAbstract && JsonMembers.HidesItsValue(type))
            return $"{path} can be serialized but not deserialized: {type.Name} keeps its value in private fields";
        return JsonMembers.PropertiesOf(type)
            .Select(property => Explain(property.Type, $"{path}.{property.Name}", seen))
            .Concat(JsonMembers.FieldsOf(type).Select(field => Explain(field.Type, $"{path}.{field.Name}", seen)))
            .FirstOrDefault(why => why is not null);
    }

    // Framework types are reported only if they certainly cannot be serialized.
    private static string? ExplainFramework(INamedTypeSymbol type, string path)
    {
        bool isStream = false;
        for (INamedTypeSymbol? each = type; each is not null; each = each.BaseType)
            isStream |= each.OriginalDefinition.ToDisplayString() is "System.IO.Stream";
        string name = type.OriginalDefinition.ToDisplayString();
        if (name is "Microsoft.AspNetCore.Http.IFormFile" or "Microsoft.AspNetCore.Http.FormFile"
            or "Microsoft.AspNetCore.Http.IFormFileCollection" or "Microsoft.AspNetCore.Http.IFormCollection"
            or "Microsoft.AspNetCore.Http.HttpContext" or "Microsoft.AspNetCore.Http.HttpRequest"
            or "Microsoft.AspNetCore.Http.HttpResponse" or "System.Security.Claims.ClaimsPrincipal"
            or "System.IO.Pipelines.PipeReader")
        {
            return $"{path} is {type.Name}, which exists only on the node that received the HTTP request";
        }

        return isStream || name is "System.Type" or "System.Threading.CancellationToken" or "System.IntPtr"
            or "System.UIntPtr" or "System.Threading.Tasks.Task" or "System.Threading.Tasks.Task<TResult>"
            or "System.Threading.Tasks.ValueTask" or "System.Threading.Tasks.ValueTask<TResult>"
            or "System.Collections.Generic.IAsyncEnumerable<T>" or "System.IServiceProvider"
                ? $"{path} is {type.ToDisplayString(Short)}, which cannot be serialized to JSON"
                : null;
    }
}
