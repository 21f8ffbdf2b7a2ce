using System.Reflection;
using Catga.TestKit.Versions;

namespace Catga.Compatibility.Tests.Releases;

/// <summary>
/// The build compares the code with the lists of the public API. These tests compare the lists with the releases.
/// </summary>
public sealed class PublicApiTests
{
    private const string RemovedPrefix = "*REMOVED*";

    /// <summary>The types of this package have moved to Catga.</summary>
    private const string Forwarding = "Catga.Cluster.Abstractions";

    [Theory]
    [EveryRelease]
    public async Task The_shipped_lists_contain_every_symbol_of_a_release(Release release)
    {
        string folder = Directory.CreateTempSubdirectory("catga-api-").FullName;
        await release.UnpackAsync("sources", folder);
        string[] lists = Directory.GetFiles(
            Path.Combine(folder, "src"), "PublicAPI.*.txt", SearchOption.AllDirectories);

        List<string> missing = [];
        foreach (string list in lists)
        {
            string project = Path.GetRelativePath(folder, Path.GetDirectoryName(list)!)
                .Replace(Forwarding, "Catga", StringComparison.Ordinal);
            string shipped = Path.Combine(Release.Repository, project, "PublicAPI.Shipped.txt");
            string[] today = File.Exists(shipped) ? await File.ReadAllLinesAsync(shipped) : [];
            missing.AddRange((await File.ReadAllLinesAsync(list)).Except(today));
        }

        Directory.Delete(folder, recursive: true);
        Assert.NotEmpty(lists);
        Assert.Empty(missing);
    }

    // In later releases, the types have already moved.
    [Theory]
    [InlineData("aa03a88")]
    [InlineData("19c72f5")]
    public async Task A_compiled_program_finds_the_types_that_have_moved(string commit)
    {
        string folder = Directory.CreateTempSubdirectory("catga-api-").FullName;
        await new Release(commit).UnpackAsync("sources", folder);
        string[] types =
        [
            .. Directory.GetFiles(Path.Combine(folder, "src", Forwarding), "PublicAPI.*.txt")
                .SelectMany(File.ReadLines)
                .Where(symbol => symbol.StartsWith("Catga.", StringComparison.Ordinal)
                    && !symbol.Contains(" -> ", StringComparison.Ordinal))
                .Select(type => type.Split('<') is [var name, var parameters]
                    ? $"{name}`{parameters.Split(',').Length}"
                    : type),
        ];

        string?[] forwarded = [.. Assembly.Load(Forwarding).GetForwardedTypes().Select(type => type.FullName)];

        Directory.Delete(folder, recursive: true);
        Assert.NotEmpty(types);
        Assert.All(types, type => Assert.Contains(type, forwarded));
    }

    [Fact]
    public void No_list_hides_a_removed_symbol()
    {
        string[] lists = Directory.GetFiles(
            Path.Combine(Release.Repository, "src"), "PublicAPI.*.txt", SearchOption.AllDirectories);

        Assert.NotEmpty(lists);
        Assert.All(
            lists,
            list => Assert.DoesNotContain(RemovedPrefix, File.ReadAllText(list), StringComparison.Ordinal));
    }
}
