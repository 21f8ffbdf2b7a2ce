namespace Catga.FromMediatR.Conversion;

/// <summary>Makes a project's handlers and behaviors transient, as they are in MediatR, with one attribute.</summary>
internal static class TransientLifetimeWriter
{
    // The names are qualified, because the using directives of the file can be inside its namespace.
    private const string Attribute =
        "[assembly: Catga.Lifetime(Microsoft.Extensions.DependencyInjection.ServiceLifetime.Transient)]";

    /// <summary>Chooses the file that gets the attribute. Returns null if the project does not need it.</summary>
    internal static SyntaxTree? ChooseFile(Compilation project, IEnumerable<SyntaxTree> files)
    {
        INamedTypeSymbol[] types = [.. MediatRSymbols.TypesOf(project.Assembly.GlobalNamespace).Where(NeedsTransient)];
        if (types.Length == 0
            || project.Assembly.GetAttributes().Any(each => each.AttributeClass?.Name == "LifetimeAttribute"))
        {
            return null;
        }

        SyntaxTree[] candidates = [.. files.Where(file => !ProjectFacts.IsOfBuild(file))];
        return Array.Find(candidates, file => file.GetRoot().DescendantTokens().Any(each => each.Text == "AddMediatR"))
            ?? Array.Find(candidates, file => types.Any(type => type.Locations[0].SourceTree == file));
    }

    internal static void Add(FileConversion file, CompilationUnitSyntax root)
    {
        if (root.AttributeLists is [.., var last])
            file.Edits.InsertAfter(file.Text.Lines.GetLineFromPosition(last.Span.End).End, file.NewLine + Attribute);
        else
            file.Edits.InsertBefore(Imports.StartOfCode(root), Attribute + file.NewLine + file.NewLine);
    }

    // Only a class without state or dependencies is unaffected by its lifetime. A processor's behavior has one.
    private static bool NeedsTransient(INamedTypeSymbol type) => type.TypeKind == TypeKind.Class
        && (type.AllInterfaces.Any(ProcessorConverter.IsContract)
            || (MediatRSymbols.ContractsOf(type).Any() && HasState(type)));

    private static bool HasState(INamedTypeSymbol? type) =>
        type is { SpecialType: not SpecialType.System_Object }
        && (type.InstanceConstructors.Any(constructor => !constructor.IsImplicitlyDeclared)
            || type.GetMembers().Any(member => member is IFieldSymbol or IEventSymbol && !member.IsStatic)
            || type.Interfaces.Any(each => each.Name is "IDisposable" or "IAsyncDisposable")
            || HasState(type.BaseType));
}
