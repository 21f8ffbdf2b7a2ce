namespace Catga.Package.Tests;

/// <summary>
/// A temporary folder outside the repository in which a user's projects are built. It is deleted when the test ends.
/// </summary>
internal sealed class TemporaryProjectFolder : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("catga-fresh-");

    internal string Path => _folder.FullName;

    /// <summary>Copies the sources of a folder, without build output.</summary>
    /// <param name="sources">The folder.</param>
    /// <param name="name">The name of the copy; by default, the files are copied to the top level.</param>
    internal TemporaryProjectFolder With(string sources, string name = ".")
    {
        Copy(new DirectoryInfo(sources), _folder.CreateSubdirectory(name));
        return this;
    }

    /// <summary>The files that the generator wrote for a project.</summary>
    internal string[] GeneratedFor(string project)
    {
        DirectoryInfo generated = new(System.IO.Path.Combine(Path, project, "obj", "generated", "Catga.SourceGen"));
        return [.. generated.EnumerateFiles("*.cs", SearchOption.AllDirectories).Select(file => file.Name)];
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static void Copy(DirectoryInfo from, DirectoryInfo to)
    {
        foreach (FileInfo file in from.EnumerateFiles())
            file.CopyTo(System.IO.Path.Combine(to.FullName, file.Name));
        foreach (DirectoryInfo folder in from.EnumerateDirectories().Where(each => each.Name is not ("bin" or "obj")))
            Copy(folder, to.CreateSubdirectory(folder.Name));
    }
}
