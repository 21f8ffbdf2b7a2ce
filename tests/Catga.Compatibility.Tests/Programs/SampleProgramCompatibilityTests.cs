using Catga.TestKit.Versions;

namespace Catga.Compatibility.Tests.Programs;

/// <summary>
/// Guards the behaviour of programs. Each file in a folder of <c>Samples</c> is a program with its own assertions, which
/// was right on the release that it names. CONTRIBUTING.md says how to add one.
/// </summary>
public sealed class SampleProgramCompatibilityTests(SharedServersFixture servers) : IClassFixture<SharedServersFixture>
{
    public static TheoryData<string> Untimed =>
        [.. from program in SampleProgram.FindAll() where !program.MeasuresRealTime select program.Name];

    public static TheoryData<string> Timed =>
        [.. from program in SampleProgram.FindAll() where program.MeasuresRealTime select program.Name];

    public static TheoryData<string, string> Released =>
        [.. from program in SampleProgram.FindAll() from commit in program.Commits select (program.Name, commit)];

    [Theory(SkipTestWithoutData = true)]
    [MemberData(nameof(Untimed))]
    public Task A_program_passes_when_it_is_compiled_again(string name)
    {
        SampleProgram program = new(name);

        return RunAsync(program, program.Compile(CatgaAssemblies.Today), CatgaAssemblies.Today);
    }

    [Theory(SkipTestWithoutData = true)]
    [MemberData(nameof(Timed))]
    [Trait("Kind", "Elections")]
    public Task A_program_passes_in_real_time(string name) => A_program_passes_when_it_is_compiled_again(name);

    // The generated code of a release calls today's libraries.
    [Theory]
    [InlineData("Events/HandlersShareAScopedService")]
    [InlineData("Contexts/AGraphOfEntities")]
    [InlineData("Setup/MediatorIsDecorated")]
    public async Task A_typical_program_that_was_compiled_for_the_previous_release_passes(string name)
    {
        SampleProgram program = new(name);

        await RunAsync(program, program.Compile(await CatgaAssemblies.BuildAsync(Release.Previous)), CatgaAssemblies.Today);
    }

    // This builds every release. The run on the release proves that the program describes that release correctly.
    [Theory(Explicit = true, SkipTestWithoutData = true)]
    [MemberData(nameof(Released))]
    public async Task A_program_that_was_compiled_for_a_release_passes_there_and_today(string name, string commit)
    {
        SampleProgram program = new(name);
        CatgaAssemblies released = await CatgaAssemblies.BuildAsync(new Release(commit));
        byte[] assembly = program.Compile(released);

        await RunAsync(program, assembly, released);
        await RunAsync(program, assembly, CatgaAssemblies.Today);
    }

    private async Task RunAsync(SampleProgram program, byte[] assembly, CatgaAssemblies libraries)
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"The program runs on the libraries of {libraries.Root}.");
        await using Stage stage = new(servers);
        await stage.RunAsync(libraries.Load(assembly, program.Package));
    }
}
