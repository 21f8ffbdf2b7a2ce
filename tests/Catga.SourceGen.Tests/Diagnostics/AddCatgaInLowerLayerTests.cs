using Catga.SourceGen.Diagnostics;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Tests.Diagnostics;

public sealed class AddCatgaInLowerLayerTests
{
    private const string Registration = """
        using Microsoft.Extensions.DependencyInjection;
        public static class Setup
        {
            public static IServiceCollection AddLayer(IServiceCollection services) => services.AddCatga();
        }
        """;

    private const string Event = "public sealed record OrderPlaced : INotification;";

    private const string Handler = """
        internal sealed class Mailer : INotificationHandler<OrderPlaced>
        {
            public ValueTask HandleAsync(OrderPlaced notification, CancellationToken token) => default;
        }
        """;

    private const string Host = """
        public static class Start
        {
            public static IServiceProvider Run() => [|new ServiceCollection().BuildServiceProvider()|];
        }
        """;

    [Fact]
    public Task An_event_handler_in_a_host_that_leaves_the_call_to_a_lower_layer_is_reported() =>
        CheckAsync(Host + Handler, [Compile("Application", Registration + Event)], Message("Shop"));

    [Fact]
    public Task A_project_that_the_calling_layer_does_not_reference_is_reported()
    {
        MetadataReference application = Compile("Application", Registration + Event);

        return CheckAsync(Host, [application, Compile("Infrastructure", Handler, application)], Message("Infrastructure"));
    }

    [Fact]
    public Task Nothing_is_reported_if_the_top_layer_makes_the_call()
    {
        MetadataReference application = Compile("Application", Event + Handler);

        return CheckAsync(Unmarked(Host), [application, Compile("Infrastructure", Registration, application)]);
    }

    [Fact]
    public async Task Nothing_is_reported_if_the_calling_layer_is_a_reference_assembly()
    {
        MetadataReference application = Compile("Application", Event + Handler);
        using MemoryStream image = new();
        Assert.True(GeneratorVerifier.Run(GeneratorVerifier.Project([Registration], "Composition", [application])).Output.Emit(
            image, options: new(metadataOnly: true, includePrivateMembers: false), cancellationToken: TestContext.Current.CancellationToken).Success);

        await CheckAsync(Unmarked(Host), [application, MetadataReference.CreateFromImage(image.ToArray())]);
    }

    [Fact]
    public Task Nothing_is_reported_if_no_project_is_known_to_make_the_call() =>
        CheckAsync(Unmarked(Host), [Compile("Application", Event + Handler)]);

    private static string Unmarked(string source) => DiagnosticMarkupSource.From(source).Code;

    private static string Message(string project) =>
        $"The handler 'Mailer' in {project} is not registered, because AddCatga() covers only the project that calls it "
        + "and its references. Call AddCatga() in this project.";

    private static MetadataReference Compile(string name, string source, params MetadataReference[] references) =>
        GeneratorVerifier.Run(GeneratorVerifier.Project([source], name, references)).ToReference();

    private static Task CheckAsync(string host, MetadataReference[] references, params string[] messages) =>
        new AnalyzerVerifier<UnregisteredProjectAnalyzer> { References = references }.RunAsync(host, messages);
}
