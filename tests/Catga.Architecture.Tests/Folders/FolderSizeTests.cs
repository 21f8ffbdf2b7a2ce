using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Folders;

public sealed class FolderSizeTests
{
    private const int MaxFiles = 25;

    [Fact]
    public void No_folder_of_the_library_has_too_many_files_to_survey() => RuleAssert.Holds(
        from file in RepositoryFiles.Source
        group file by file.Path[..file.Path.LastIndexOf('/')] into folder
        where folder.Count() > MaxFiles
        select new RuleViolation(folder.Key, $"{folder.Count()} files", "Move the files of one feature to a subfolder"));
}
