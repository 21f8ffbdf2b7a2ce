using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Catga.EntityFrameworkCore;
using Catga.TestKit.Versions;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Compatibility.Tests.Programs;

/// <summary>The packages are built against Entity Framework Core 10 and Npgsql 10, and work with version 11 of both.</summary>
public sealed class EntityFramework11Tests
{
    private const string Program = $"*.{nameof(SampleProgramTests.A_program_passes)}";

    [Fact]
    public async Task A_rollback_restores_a_graph_of_entities_on_version_11_and_no_used_member_is_missing()
    {
        using EntityFramework11TestProgram copy = new();

        string[] passed = await copy.PassAsync(
            ["-method", Program, "-method", $"*.{nameof(Each_member_of_other_libraries_that_Catga_uses_exists)}"],
            programs: "AGraphOfEntities");

        Assert.Equal(2, passed.Length);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task Each_operation_needs_as_few_round_trips_on_version_11()
    {
        using EntityFramework11TestProgram copy = new();

        Assert.Single(await copy.PassAsync(["-method", Program], programs: "RoundTripsOfEachOperation"));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_row_with_a_complex_key_is_reloaded_on_version_11()
    {
        using EntityFramework11TestProgram copy = new();

        Assert.Single(await copy.PassAsync(["-method", Program], programs: "KeyReloadsARowWithAComplexKey"));
    }

    // A program is skipped when it asks for MariaDB or SQL Server. Several have run on other databases before that.
    // The test above is the short form.
    [Fact(Explicit = true)]
    public async Task The_programs_about_contexts_and_health_pass_on_version_11()
    {
        using EntityFramework11TestProgram copy = new();

        string[] passed = await copy.PassAsync(["-method", Program], programs: "Contexts/,Keys/,ResultTypes/,/Health");

        Assert.Contains(passed, name => name.Contains("EntitiesAfterARollback", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_version_that_lacks_a_method_of_the_change_tracker_stops_startup()
    {
        using EntityFramework11TestProgram copy = new();
        copy.RemoveMember("Microsoft.EntityFrameworkCore", "SetTemporaryValue");

        Exception? refusal = await Record.ExceptionAsync(() => copy.PassAsync(
            ["-method", $"*.{nameof(The_registration_accepts_this_version_of_Entity_Framework)}"]));

        Assert.Contains(
            "does not work with Entity Framework Core 11.0.1, whose change tracker has no method SetTemporaryValue",
            refusal?.Message);
    }

    [Fact]
    public void The_registration_accepts_this_version_of_Entity_Framework() =>
        Assert.NotEmpty(new ServiceCollection().AddDbContext<DbContext>().AddCatgaEntityFramework<DbContext>());

    // The runtime resolves a member only when it compiles the caller, which can be in the middle of a command.
    [Fact]
    public void Each_member_of_other_libraries_that_Catga_uses_exists()
    {
        string[] files = Array.FindAll(
            Directory.GetFiles(AppContext.BaseDirectory, "Catga*.dll"),
            file => CatgaAssemblies.IsOfCatga(Path.GetFileNameWithoutExtension(file)));

        Assert.Contains(files, file => file.EndsWith("Catga.EntityFrameworkCore.dll", StringComparison.Ordinal));
        Assert.Empty(files.SelectMany(FindMissing));
    }

    private static List<string> FindMissing(string file)
    {
        using PEReader image = new(File.OpenRead(file));
        MetadataReader metadata = image.GetMetadataReader();
        Module module = Assembly.Load(Path.GetFileNameWithoutExtension(file)).ManifestModule;
        Type[] anyTypes = [.. Enumerable.Repeat(typeof(object), 8)];
        List<string> missing = [];
        foreach (MemberReferenceHandle member in metadata.MemberReferences)
        {
            // Other exceptions say that the type arguments do not meet their constraints.
            Exception? failure =
                Record.Exception(() => module.ResolveMember(MetadataTokens.GetToken(member), anyTypes, anyTypes));
            if (failure?.GetBaseException() is MissingMemberException gone)
                missing.Add($"{module.Name}: {gone.Message}");
        }

        return missing;
    }
}
