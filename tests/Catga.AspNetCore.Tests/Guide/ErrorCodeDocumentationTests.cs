using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;

namespace Catga.AspNetCore.Tests.Guide;

/// <summary>Compares the public error codes of all packages with docs/error-codes.md and with their HTTP statuses.</summary>
public sealed partial class ErrorCodeDocumentationTests
{
    private static readonly string Root = FindRoot(AppContext.BaseDirectory);

    private static readonly (string Code, string Name, string Status)[] Rows =
    [
        .. Row.Matches(File.ReadAllText(Path.Combine(Root, "docs", "error-codes.md")))
            .Select(row => (row.Groups["code"].Value, row.Groups["name"].Value, row.Groups["status"].Value)),
    ];

    [GeneratedRegex(
        @"^\| `(?<code>[a-z_.]+)` \| `(?<name>\w+)` \|[^|]+\| (?<status>\d+) \|", RegexOptions.Multiline, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Row { get; }

    [GeneratedRegex(@"public const string (?<name>\w+) =\s+""(?<code>catga\.[^""]+)""", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Constant { get; }

    [GeneratedRegex(@"^public .*?^}", RegexOptions.Multiline | RegexOptions.Singleline, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex PublicType { get; }

    // The source includes the packages that this project does not reference. Only telemetry has other such constants.
    [Fact]
    public void The_page_lists_exactly_the_public_codes_of_all_packages() => Assert.Equal(
        Directory.EnumerateFiles(Path.Combine(Root, "src"), "*.cs", SearchOption.AllDirectories)
            .Where(file => !file.EndsWith("Telemetry.cs", StringComparison.Ordinal))
            .SelectMany(file => PublicType.Matches(File.ReadAllText(file)))
            .SelectMany(type => Constant.Matches(type.Value))
            .Select(match => $"{match.Groups["name"].Value} = {match.Groups["code"].Value}").Order(StringComparer.Ordinal),
        Rows.Select(row => $"{row.Name} = {row.Code}").Order(StringComparer.Ordinal),
        StringComparer.Ordinal);

    [Fact]
    public void Only_the_codes_for_bugs_have_the_status_of_unknown_codes() => Assert.Equal(
        [CatgaErrorCodes.Uninitialized, CatgaErrorCodes.HandlerFailed],
        Rows.Where(row => row.Status is "500").Select(row => row.Code),
        StringComparer.Ordinal);

    [Fact]
    public async Task Each_code_returns_the_status_on_the_page()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(
            static app => app.MapGet("/errors/{code}", static (string code) => new CatgaError(code, "It failed.").ToHttpResult()));

        foreach ((string code, _, string status) in Rows)
            Assert.Equal((code, status), (code, (await server.SendAsync("GET", $"/errors/{code}")).Status.ToString("D")));
    }

    private static string FindRoot(string folder) =>
        File.Exists(Path.Combine(folder, "Catga.sln")) ? folder : FindRoot(Path.GetDirectoryName(folder)!);
}
