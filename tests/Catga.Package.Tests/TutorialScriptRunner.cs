namespace Catga.Package.Tests;

/// <summary>Turns the blocks of the tutorial into shell scripts, and runs them outside of the checkout.</summary>
internal sealed class TutorialScriptRunner(NuGetPackagesFixture package, TemporaryProjectFolder folder)
{
    private const string FileMark = "<!-- file: ";

    /// <summary>The folder with the solution that <see cref="Service"/> creates.</summary>
    internal string Shop => Path.Combine(folder.Path, "Shop");

    /// <summary>A script for each block of commands and for each file, in their order.</summary>
    internal IEnumerable<string> Steps => ReadBlocks().Select(block => block.Script);

    /// <summary>Creates the finished service, without starting it.</summary>
    internal string Service =>
        "dotnet new catga-service --name Shop\ncd Shop\n"
        + string.Concat(ReadBlocks().Where(block => block.IsFile).Select(block => block.Script))
        + "dotnet build Shop\n";

    /// <summary>Runs a script, with the templates of the packages. It ends the programs that the script leaves.</summary>
    internal async Task<string> RunAsync(string script)
    {
        File.Copy(
            Path.Combine(package.Repository, "tests", "Catga.Package.Tests", "Samples", "Directory.Build.props"),
            Path.Combine(folder.Path, "Directory.Build.props"));
        string templates = Path.Combine(folder.Path, "templates");
        await DotNetCli.RunAsync(
            folder.Path, package.Environment, "new", "install", package.Templates, "--debug:custom-hive", templates);
        return await DotNetCli.RunShellAsync(
            folder.Path,
            package.Environment,
            "trap 'kill $(jobs -p) 2> /dev/null' EXIT\n"
            + script.Replace("--name Shop", $"--name Shop --debug:custom-hive '{templates}'", StringComparison.Ordinal));
    }

    private IEnumerable<(string Script, bool IsFile)> ReadBlocks()
    {
        string[] lines = File.ReadAllLines(Path.Combine(package.Repository, "docs", "tutorial.md"));
        foreach ((int place, string line) in lines.Index())
        {
            if (line == "```bash")
            {
                yield return ($"{TextFrom(place + 1)}\n", false);
            }
            else if (line.StartsWith(FileMark, StringComparison.Ordinal))
            {
                string file = line[FileMark.Length..^" -->".Length];
                yield return ($"cat > {file} << 'END'\n{TextFrom(place + 2)}\nEND\n", true);
            }
        }

        string TextFrom(int start) => string.Join('\n', lines.Skip(start).TakeWhile(line => line != "```"));
    }
}
