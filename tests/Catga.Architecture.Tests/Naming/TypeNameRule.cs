using System.Text.RegularExpressions;
using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Naming;

/// <summary>Checks that the names of types do not contain words without a clear meaning.</summary>
internal static partial class TypeNameRule
{
    private static readonly string[] Empty =
    [
        "Helper", "Helpers", "Manager", "Managers", "Util", "Utils", "Utility", "Utilities", "Impl", "Data", "Info",
    ];

    internal static IEnumerable<Violation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from type in file.Root.DescendantNodes().OfType<MemberDeclarationSyntax>()
        let name = NameOf(type)
        from word in Words().Matches(name).Select(match => match.Value)
        where Empty.Contains(word, StringComparer.Ordinal)
        select file.Wrong(type, $"'{word}' in {name}", "Use a name that says what the type does");

    private static string NameOf(MemberDeclarationSyntax member) => member switch
    {
        BaseTypeDeclarationSyntax type => type.Identifier.ValueText,
        DelegateDeclarationSyntax type => type.Identifier.ValueText,
        _ => "",
    };

    [GeneratedRegex("[A-Z]+(?![a-z])|[A-Z]?[a-z0-9]+", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Words();
}
