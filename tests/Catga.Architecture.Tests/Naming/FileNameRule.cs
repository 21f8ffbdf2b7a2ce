using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Naming;

/// <summary>Checks that a file has the name of the first type that it declares.</summary>
internal static class FileNameRule
{
    internal static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        let types = file.Root.DescendantNodes(node => node is not BaseTypeDeclarationSyntax)
            .OfType<MemberDeclarationSyntax>()
            .Where(member => member is BaseTypeDeclarationSyntax or DelegateDeclarationSyntax)
            .ToArray()
        where types.Length > 0 && !NamesOf(types[0]).Contains(file.Name, StringComparer.Ordinal)
        select new RuleViolation(
            file.Path, $"it declares {NamesOf(types[0])[0]}", $"Rename the file to {NamesOf(types[0])[0]}.cs, or move the type");

    // CatgaResult<T> is in CatgaResultOfT.cs, because CatgaResult.cs contains CatgaResult.
    private static string[] NamesOf(MemberDeclarationSyntax member) => member switch
    {
        TypeDeclarationSyntax { TypeParameterList.Parameters: [{ Identifier.ValueText: var parameter }, ..] } type =>
            [type.Identifier.ValueText, $"{type.Identifier.ValueText}Of{parameter}"],
        BaseTypeDeclarationSyntax type => [type.Identifier.ValueText],
        DelegateDeclarationSyntax type => [type.Identifier.ValueText],
        _ => [""],
    };
}
