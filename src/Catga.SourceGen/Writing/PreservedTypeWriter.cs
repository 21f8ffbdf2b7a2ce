using Catga.SourceGen.Models;

namespace Catga.SourceGen.Writing;

/// <summary>Writes the attributes that keep members in a trimmed or native program.</summary>
internal static class PreservedTypeWriter
{
    internal static string Write(ProjectModel project, EquatableArray<PreservedTypeModel> types)
    {
        CodeWriter code = CodeWriter.File(project.Namespace);
        code.Usings("System.Diagnostics.CodeAnalysis", "System.Runtime.CompilerServices");
        code.Line("using static global::System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;");
        code.Line();
        code.Summary("Keeps the members that Catga needs to validate, recognize failures and copy values.");
        code.Line(CodeWriter.GeneratedCode);
        code.Line("internal static class CatgaPreservedTypes");
        code.Open();
        code.Line("private const DynamicallyAccessedMemberTypes Members = PublicProperties | NonPublicProperties");
        code.Indented("| PublicFields | NonPublicFields | PublicConstructors | NonPublicConstructors | Interfaces;");
        code.Line();

        // Trimming always keeps a module initializer, even if AddCatga() is called in another project.
        code.Line("[ModuleInitializer]");

        // Trimming annotations on preserved members do not apply, because Catga only reads and sets values.
        foreach (string warning in (string[])["IL2026", "IL2110", "IL2111", "IL3050"])
            code.Line($"[UnconditionalSuppressMessage(\"Trimming\", \"{warning}\")]");
        foreach ((string type, string? assembly) in types)
        {
            code.Line(assembly is null
                ? $"[DynamicDependency(Members, typeof({type}))]"
                : $"[DynamicDependency(Members, {CodeWriter.Literal(type)}, {CodeWriter.Literal(assembly)})]");
        }

        code.Line("internal static void Preserve() { }");
        code.Close();
        return code.ToString();
    }
}
