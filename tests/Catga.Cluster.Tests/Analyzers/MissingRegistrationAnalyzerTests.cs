namespace Catga.Cluster.Tests.Analyzers;

public sealed class MissingRegistrationAnalyzerTests
{
    private const string Handler = """
        public sealed record Count : ICommand<int>;

        internal sealed class CountHandler(Catga.Store.IStoreReader store) : IRequestHandler<Count, int>
        {
            public ValueTask<CatgaResult<int>> HandleAsync(Count request, CancellationToken cancellationToken) =>
                new(store.Get<int>("count"));
        }
        """;

    [Fact]
    public async Task A_program_that_does_not_register_the_store_gets_a_diagnostic_about_the_missing_call() => Assert.Equal(
        [
            "CATGA104: 'CountHandler' needs IStoreReader, but the program does not call AddReplicatedStore(). Add this "
            + "call when you register services.",
        ],
        await ClusterAnalyzerRunner.SayAboutAsync("new ServiceCollection().AddCatga();\n" + Handler));

    [Theory]
    [InlineData("Catga.Store.StoreRegistrationExtensions.AddReplicatedStore(new ServiceCollection().AddCatga());")]
    [InlineData("new ServiceCollection().AddCatga().AddSingleton<Catga.Store.IStoreReader>(_ => null!);")]
    [InlineData("new ServiceCollection().AddCatga().AddSingleton(typeof(Catga.Store.IStoreReader), new object());")]
    [InlineData("new ServiceCollection();")]
    [InlineData("")]
    public async Task Nothing_is_reported_if_the_store_is_registered_or_the_handler_is_not(string program) =>
        Assert.Empty(await ClusterAnalyzerRunner.SayAboutAsync(program + "\n" + Handler));
}
