using System.Text.RegularExpressions;
using System.Xml.Linq;
using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Versions;

/// <summary>
/// Checks that Directory.Packages.props contains exactly one version of each package. Only the file with the same name in
/// src can change a version, because the libraries ask for the lowest versions that they work with.
/// </summary>
internal static partial class PackageVersionRule
{
    internal const string Place = "Directory.Packages.props";
    private const string PlaceOfLibraries = "src/" + Place;

    internal static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from element in XElement.Parse(file.Text).DescendantsAndSelf()
        from violation in Check(file, element)
        select violation;

    private static IEnumerable<RuleViolation> Check(SourceFile file, XElement element)
    {
        string? version = (string?)element.Attribute("Version") ?? (string?)element.Element("Version");
        string? package = (string?)element.Attribute("Include") ?? (string?)element.Attribute("Update");
        switch (element.Name.LocalName)
        {
            case "PackageReference" when version is not null || element.Attribute("VersionOverride") is not null:
                yield return new RuleViolation(file.Path, $"{package} has a version here", $"Set the version in {Place}");
                break;
            case "PackageVersion" when file.Path != Place
                && (file.Path != PlaceOfLibraries || element.Attribute("Update") is null):
                yield return new RuleViolation(file.Path, $"{package} has a version here", $"Set the version in {Place}");
                break;
            case "PackageVersion" when !Exact().IsMatch(version ?? ""):
                yield return new RuleViolation(file.Path, $"{package} has no exact version: '{version}'", "Use an exact version, such as 10.0.14");
                break;
        }
    }

    [GeneratedRegex(@"^\d+\.\d+\.\d+(\.\d+)?(-[\w.]+)?$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Exact();
}
