namespace Catga.SourceGen.Models;

/// <summary>A type whose members trimming must keep.</summary>
/// <param name="TypeName">The name for <c>typeof</c>, or the full name within its assembly.</param>
/// <param name="AssemblyName">The assembly that declares the type; null for <c>typeof</c>.</param>
internal sealed record PreservedTypeModel(string TypeName, string? AssemblyName);
