using System.Diagnostics;
using System.Text;
using System.Xml.Linq;
using Catga.TestKit.Processes;

namespace Catga.TestKit.Versions;

/// <summary>A copy of the running test program, with Entity Framework Core 11.</summary>
/// <remarks>Projects that test MariaDB are built with version 10, because no provider is released for version 11.</remarks>
public sealed class EntityFramework11TestProgram : IDisposable
{
    private readonly string _copy = Path.Combine(Release.Repository, "artifacts", $"entity-framework-11-{Guid.NewGuid():N}");
    private readonly string _program;

    public EntityFramework11TestProgram()
    {
        // The tests find the repository and their configuration in the folders above them.
        DirectoryInfo built = new(AppContext.BaseDirectory);
        _program = Directory.CreateDirectory(Path.Combine(_copy, built.Parent!.Name, built.Name)).FullName;
        string libraries = Release.OutputOf("tests/Fixtures/EntityFramework11");
        foreach (string file in Directory.GetFiles(built.FullName).Concat(Directory.GetFiles(libraries)))
            File.Copy(file, Path.Combine(_program, Path.GetFileName(file)), overwrite: true);

        // The list of dependencies names the old files.
        Array.ForEach(Directory.GetFiles(_program, "*.deps.json"), File.Delete);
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
            ["-noLogo", "-noColor", "-noAutoReporters", "-result-xml", report, .. options])
        {
            Environment = { ["CATGA_PROGRAMS"] = programs, ["CATGA_SHARD"] = "1/1" },
        };
        await ExternalCommand.ReadOutputAsync(start, TestContext.Current.CancellationToken);

        return
        [
            .. from test in XDocument.Load(report).Descendants("test")
               where (string?)test.Attribute("result") == "Pass"
               select (string)test.Attribute("name")!,
        ];
    }

    public void Dispose() => TemporaryFolder.Delete(_copy);
}
