namespace Catga.Compatibility.Tests.Programs;

/// <summary>
/// <c>Samples</c> has a folder for each feature, in which each file is a program with its own assertions.
/// CONTRIBUTING.md says how to add one.
/// </summary>
public sealed class SampleProgramTests(SharedServersFixture servers) : IClassFixture<SharedServersFixture>
{
    public static TheoryData<string> Untimed =>
        [.. from program in SampleProgram.FindAll() where !program.MeasuresRealTime select program.Name];

    public static TheoryData<string> Timed =>
        [.. from program in SampleProgram.FindAll() where program.MeasuresRealTime select program.Name];

    [Theory(SkipTestWithoutData = true)]
    [MemberData(nameof(Untimed))]
    public async Task A_program_passes(string name)
    {
        SampleProgram program = new(name);
        byte[] assembly = program.Compile();
        await using Stage stage = new(servers);

        await stage.RunAsync(CatgaAssemblies.Today.Load(assembly, program.MissingAssembly));
    }

    [Theory(SkipTestWithoutData = true)]
    [MemberData(nameof(Timed))]
    [Trait("Kind", "Elections")]
    public Task A_program_passes_in_real_time(string name) => A_program_passes(name);
}
