using System.IO.Enumeration;

namespace Catga.Architecture.Tests.Projects;

/// <summary>The row of one project in the layer plan.</summary>
/// <param name="Project">The project.</param>
/// <param name="Layer">A project can reference only projects in lower layers.</param>
/// <param name="Knows">The projects, packages and frameworks that it may reference.</param>
/// <param name="Carries">The projects that its package contains but that it does not reference.</param>
internal sealed record ProjectLayerEntry(
    string Project, int Layer, IReadOnlyList<string> Knows, IReadOnlyList<string> Carries)
{
    internal bool MayKnow(string name) => Knows.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name));

    internal bool MayCarry(string project) => Carries.Contains(project, StringComparer.Ordinal);
}
