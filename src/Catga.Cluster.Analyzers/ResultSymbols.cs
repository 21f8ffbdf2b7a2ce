using Microsoft.CodeAnalysis;

namespace Catga.Cluster.Analyzers;

/// <summary>Identifies the result types for which Catga supplies JSON serialization at run time.</summary>
internal static class ResultSymbols
{
    internal static bool Contains(INamedTypeSymbol type) => (!type.IsAbstract && type.AllInterfaces.Any(each =>
        each.ToDisplayString() is "Catga.IResultType" or "ErrorOr.IErrorOr" or "Ardalis.Result.IResult"
            or "FluentResults.IResultBase" or "OneOf.IOneOf" or "CSharpFunctionalExtensions.IResult"
            or "System.Runtime.CompilerServices.IUnion"))
        || type.GetAttributes().Any(each =>
            each.AttributeClass?.ToDisplayString() is "System.Runtime.CompilerServices.UnionAttribute");
}
