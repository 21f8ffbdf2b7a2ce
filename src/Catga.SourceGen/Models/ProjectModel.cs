namespace Catga.SourceGen.Models;

/// <summary>The project that is being compiled.</summary>
/// <param name="AssemblyName">The name of its assembly.</param>
/// <param name="CodeName">The assembly's name as an identifier.</param>
/// <param name="ReferencedModules">The modules of the referenced assemblies.</param>
internal sealed record ProjectModel(string AssemblyName, string CodeName, EquatableArray<string> ReferencedModules)
{
    /// <summary>The namespace of all generated code of the project, except for AddCatga.</summary>
    public string Namespace => $"Catga.Generated.{CodeName}";

    public string ModuleName => $"{CodeName}Module";
}
