using Catga.SourceGen.Diagnostics;

namespace Catga.SourceGen.Tests.Diagnostics;

public sealed class MissingAddCatgaTests
{
    private const string Handler = """

        public sealed record GetOrder : IQuery<string>;

        public sealed class GetOrderHandler : IRequestHandler<GetOrder, string>
        {
            public ValueTask<CatgaResult<string>> HandleAsync(GetOrder request, CancellationToken token) => new("tea");
        }
        """;

    [Fact]
    public Task A_program_with_handlers_that_does_not_call_AddCatga_is_reported_where_it_builds_its_services() =>
        AnalyzerVerifier<ForgottenAddCatgaAnalyzer>.ExpectAsync("""
            public static class Start
            {
                public static IServiceProvider Run() => [|new ServiceCollection().BuildServiceProvider()|];
            }
            """ + Handler,
            "The handler 'GetOrderHandler' is not registered, because the program does not call AddCatga(). Add this call "
            + "where you register the services.");

    [Theory]
    [InlineData("new ServiceCollection().AddCatga()")]
    [InlineData("new ServiceCollection().AddRequestHandler<GetOrder, string, GetOrderHandler>()")]
    public Task Nothing_is_reported_if_the_handlers_are_registered(string services) =>
        AnalyzerVerifier<ForgottenAddCatgaAnalyzer>.ExpectAsync($$"""
            public static class Start
            {
                public static IServiceProvider Run() => {{services}}.BuildServiceProvider();
            }
            """ + Handler);

    [Fact]
    public Task Nothing_is_reported_in_a_library_that_builds_no_services() =>
        AnalyzerVerifier<ForgottenAddCatgaAnalyzer>.ExpectAsync(Handler);

    [Fact]
    public Task Nothing_is_reported_in_a_program_without_handlers() =>
        AnalyzerVerifier<ForgottenAddCatgaAnalyzer>.ExpectAsync("""
            public static class Start
            {
                public static IServiceProvider Run() => new ServiceCollection().BuildServiceProvider();
            }
            """);

    [Fact]
    public Task Nothing_is_reported_in_a_test_project() =>
        new AnalyzerVerifier<ForgottenAddCatgaAnalyzer>
        {
            Options = new Dictionary<string, string> { ["build_property.IsTestProject"] = "true" },
        }.RunAsync("""
            public static class Start
            {
                public static IServiceProvider Run() => new ServiceCollection().BuildServiceProvider();
            }
            """ + Handler);
}
