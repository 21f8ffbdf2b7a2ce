using Microsoft.CodeAnalysis;

namespace Catga.Cluster.Analyzers;

/// <summary>Knows the result types whose JSON the library completes at run time.</summary>
internal static class ResultSymbols
{
    internal static bool Contains(INamedTypeSymbol type) => !type.IsAbstract && type.AllInterfaces.Any(each =>
        each.ToDisplayString() is "Catga.IResultType" or "ErrorOr.IErrorOr" or "Ardalis.Result.IResult"
            or "FluentResults.IResultBase" or "OneOf.IOneOf" or "CSharpFunctionalExtensions.IResult");
}
