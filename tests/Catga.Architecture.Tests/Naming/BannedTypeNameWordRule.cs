using System.Text.RegularExpressions;
using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Naming;

/// <summary>Checks that the names of types do not contain words without a clear meaning.</summary>
internal static partial class BannedTypeNameWordRule
{
    private static readonly string[] Empty =
    [
        "Helper", "Helpers", "Manager", "Managers", "Util", "Utils", "Utility", "Utilities", "Impl", "Data", "Info",
    ];

    private static readonly string[] Retired =
    [
        "Answer", "Answers", "Crowd", "Deference", "Keeper", "Mark", "Marks", "Patience", "Pitfall", "Pitfalls", "Turn",
        "Turns", "Witness",
    ];

    internal static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from type in file.Root.DescendantNodes().OfType<MemberDeclarationSyntax>()
        let name = NameOf(type)
        from word in Words().Matches(name).Select(match => match.Value)
        where Empty.Contains(word, StringComparer.Ordinal)
        select file.Wrong(type, $"'{word}' in {name}", "Use a name that says what the type does");

    /// <summary>Finds words that had several meanings. Public types keep their released names.</summary>
    internal static IEnumerable<RuleViolation> CheckRetiredWords(IEnumerable<SourceFile> files) =>
        from file in files
        from type in file.Root.DescendantNodes().OfType<BaseTypeDeclarationSyntax>()
        where !type.Modifiers.Any(modifier => modifier.ValueText == "public")
        from word in Words().Matches(NameOf(type)).Select(match => match.Value)
        where Retired.Contains(word, StringComparer.Ordinal)
        select file.Wrong(type, $"'{word}' in {NameOf(type)}", "Use a term from the glossary in docs/concepts.md");

    private static string NameOf(MemberDeclarationSyntax member) => member switch
    {
        BaseTypeDeclarationSyntax type => type.Identifier.ValueText,
        DelegateDeclarationSyntax type => type.Identifier.ValueText,
        _ => "",
    };

    [GeneratedRegex("[A-Z]+(?![a-z])|[A-Z]?[a-z0-9]+", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Words();
}
