using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Habits;

/// <summary>Checks that static fields cannot change, so that two containers in one process share no state.</summary>
internal static class StaticStateRule
{
    // This counter assigns the slot numbers of chains. The chains themselves belong to containers and scopes.
    // The mark belongs to one thread, and ends with a synchronous call.
    // The caches have facts about one assembly, one context, one exception or one JSON contract.
    // A substitute for the coordinator has no container, and shares nothing with another substitute.
    private static readonly string[] Allowed =
    [
        "ChainTypeIndexAllocator._takenCount", "ResentRequest._starting", "CatgaPackages.Known", "SnapshotCache.Snapshots", "JsonValueReader.Members",
        "FrameworkTypes.Keys", "SubstituteCluster.Clusters", "ThrownByHandler.Marked",
    ];

    private static readonly string[] Changing =
    [
        "AsyncLocal", "ConcurrentBag", "ConcurrentDictionary", "ConcurrentQueue", "ConcurrentStack",
        "ConditionalWeakTable", "Dictionary", "List", "Queue", "SortedDictionary", "Stack", "ThreadLocal",
    ];

    internal static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from member in file.Root.DescendantNodes().OfType<MemberDeclarationSyntax>()
        where member.Modifiers.Any(SyntaxKind.StaticKeyword) && CanChange(member) && !IsAllowed(member)
        select file.Wrong(
            member, $"{NameOf(member)} is static and can change", "Store the value in a service of the container");

    private static bool CanChange(MemberDeclarationSyntax member) => member switch
    {
        EventFieldDeclarationSyntax => true,
        FieldDeclarationSyntax field =>
            !field.Modifiers.Any(SyntaxKind.ReadOnlyKeyword) || HoldsWhatChanges(field.Declaration.Type),
        PropertyDeclarationSyntax { AccessorList: { } accessors } property =>
            accessors.Accessors.All(accessor => accessor is { Body: null, ExpressionBody: null })
            && (accessors.Accessors.Any(SyntaxKind.SetAccessorDeclaration) || HoldsWhatChanges(property.Type)),
        _ => false,
    };

    private static bool HoldsWhatChanges(TypeSyntax type) =>
        type.DescendantNodesAndSelf().OfType<GenericNameSyntax>().FirstOrDefault() is { } generic
        && Changing.Contains(generic.Identifier.ValueText, StringComparer.Ordinal);

    private static bool IsAllowed(MemberDeclarationSyntax member) =>
        Allowed.Contains(NameOf(member), StringComparer.Ordinal);

    private static string NameOf(MemberDeclarationSyntax member)
    {
        string name = member switch
        {
            BaseFieldDeclarationSyntax field => field.Declaration.Variables[0].Identifier.ValueText,
            PropertyDeclarationSyntax property => property.Identifier.ValueText,
            _ => "",
        };
        return $"{(member.Parent as BaseTypeDeclarationSyntax)?.Identifier.ValueText}.{name}";
    }
}
