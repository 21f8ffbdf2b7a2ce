using System.Diagnostics;
using System.Text;
using System.Xml.Linq;
using Catga.TestKit.Processes;

namespace Catga.TestKit.Versions;

/// <summary>A copy of the running test program, with .NET 11 and Entity Framework Core 11.</summary>
public sealed class NextDotNetTestProgram : IDisposable
{
    private readonly string _installed;
    private readonly string _copy;
    private readonly string _program;

    private NextDotNetTestProgram(string installed)
    {
        // The tests find the repository and their configuration in the folders above them.
        DirectoryInfo built = new(AppContext.BaseDirectory);
        (_installed, _copy) = (installed, Path.Combine(installed, $"copy-{Guid.NewGuid():N}"));
        _program = Directory.CreateDirectory(Path.Combine(_copy, built.Parent!.Name, built.Name)).FullName;
        foreach (string file in Directory.GetFiles(built.FullName).Concat(Directory.GetFiles($"{installed}/libraries")))
            File.Copy(file, Path.Combine(_program, Path.GetFileName(file)), overwrite: true);

        // The list of dependencies names the old files.
        Array.ForEach(Directory.GetFiles(_program, "*.deps.json"), File.Delete);
    }

    public static async Task<NextDotNetTestProgram> CreateAsync()
    {
        PlatformSkip.RequireLinux("eng/install next-dotnet needs Linux.");
        string script = Path.Combine(Release.Repository, "eng", "installers", "next-dotnet");
        return new((await ExternalCommand.ReadOutputAsync(new(script), TestContext.Current.CancellationToken)).Trim());
    }

    /// <summary>Gives a member of a library another name, as if a later version had removed it.</summary>
    public void RemoveMember(string library, string member)
    {
        string file = Path.Combine(_program, $"{library}.dll");
        byte[] content = File.ReadAllBytes(file);
        int place = content.AsSpan().IndexOf(Encoding.ASCII.GetBytes($"\0{member}\0"));
        content[place + 1] = place >= 0 ? (byte)'_' : throw new InvalidOperationException($"{file} has no {member}.");
        File.WriteAllBytes(file, content);
    }

    /// <summary>Runs some tests, and returns the names of those that have passed. None may fail.</summary>
    /// <param name="options">The options of the test runner.</param>
    /// <param name="programs">The value of <c>CATGA_PROGRAMS</c>.</param>
    public async Task<string[]> PassAsync(IEnumerable<string> options, string? programs = null)
    {
        string report = Path.Combine(_copy, "report.xml");
        ProcessStartInfo start = new(
            Path.Combine(_program, System.Reflection.Assembly.GetEntryAssembly()!.GetName().Name!),
            ["-noLogo", "-noColor", "-noAutoReporters", "-xml", report, .. options])
        {
            Environment = { ["DOTNET_ROLL_FORWARD"] = "Major", ["CATGA_PROGRAMS"] = programs, ["CATGA_SHARD"] = "1/1" },
        };
        foreach (string name in start.Environment.Keys.Where(IsRoot).Append("DOTNET_ROOT").ToArray())
            start.Environment[name] = Path.Combine(_installed, "dotnet");
        await ExternalCommand.ReadOutputAsync(start, TestContext.Current.CancellationToken);

        XElement assembly = XDocument.Load(report).Descendants("assembly").Single();
        Assert.Contains(".NET 11.", (string?)assembly.Attribute("environment"));
        return
        [
            .. from test in assembly.Descendants("test")
               where (string?)test.Attribute("result") == "Pass"
               select (string)test.Attribute("name")!,
        ];
    }

    public void Dispose() => TemporaryFolder.Delete(_copy);

    private static bool IsRoot(string variable) => variable.StartsWith("DOTNET_ROOT", StringComparison.Ordinal);
}
