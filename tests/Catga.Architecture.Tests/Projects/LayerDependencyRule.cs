using System.Xml.Linq;
using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Projects;

/// <summary>Checks that the projects in src reference only what the layer plan allows.</summary>
internal static class LayerDependencyRule
{
    internal static IEnumerable<RuleViolation> Check(AllowedLayerReferences plan, IEnumerable<SourceFile> projects) =>
        projects.Where(project => project.IsIn("src")).SelectMany(project => plan.Find(project.Project) is { } place
            ? CheckReferences(place, project)
            : [new RuleViolation(
                project.Path, "this project is not in the layer plan", $"Add a row to {nameof(AllowedLayerReferences)}")]);

    /// <summary>
    /// Checks the layer plan itself: a project can reference only projects in lower layers, and packages.
    /// </summary>
    internal static IEnumerable<RuleViolation> CheckArrows(AllowedLayerReferences plan) =>
        from place in plan.Places
        from name in place.Knows
        let below = plan.Find(name)
        where below is not null && below.Layer >= place.Layer
        select new RuleViolation(
            nameof(AllowedLayerReferences), $"{place.Project} in layer {place.Layer} references {name} in layer {below.Layer}",
            "A project can reference only projects in lower layers");

    private static IEnumerable<RuleViolation> CheckReferences(ProjectLayerEntry place, SourceFile project)
    {
        XElement root = XElement.Parse(project.Text);
        foreach (XElement reference in root.Descendants())
        {
            foreach (string name in Names(reference))
            {
                if (IsCarried(reference) ? !place.MayCarry(name) : !place.MayKnow(name))
                {
                    yield return new RuleViolation(
                        project.Path, $"{place.Project} {(IsCarried(reference) ? "carries" : "references")} {name}",
                        $"It can reference {List(place.Knows)} and carry {List(place.Carries)}");
                }
            }
        }

        if ((string?)root.Attribute("Sdk") is { } sdk and not "Microsoft.NET.Sdk")
            yield return new RuleViolation(project.Path, $"the SDK is {sdk}", "A library must use Microsoft.NET.Sdk");
    }

    private static string[] Names(XElement reference)
    {
        string[] names = ((string?)reference.Attribute("Include") ?? "").Split(';', StringSplitOptions.TrimEntries);
        return reference.Name.LocalName switch
        {
            "ProjectReference" => [.. names.Select(path => Path.GetFileNameWithoutExtension(path.Replace('\\', '/')))],
            "PackageReference" or "FrameworkReference" or "Reference" => names,
            _ => [],
        };
    }

    private static bool IsCarried(XElement reference) => (string?)reference.Attribute("ReferenceOutputAssembly") == "false";

    private static string List(IReadOnlyList<string> names) => names.Count == 0 ? "nothing" : string.Join(", ", names);
}
