using Catga.SourceGen.Diagnostics;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Tests.Diagnostics;

public sealed class UnboundEndpointPropertyTests
{
    [Theory]
    [InlineData("", DiagnosticSeverity.Info)]
    [InlineData("required", DiagnosticSeverity.Warning)]
    public async Task Only_a_required_property_is_a_warning(string modifier, DiagnosticSeverity expected)
    {
        Compilation shop = TestCompilation.Of("Shop", $$"""
            using Catga.AspNetCore;
            using Microsoft.AspNetCore.Routing;

            public sealed record Find : IQuery<int>
            {
                public {{modifier}} Find? Inner { get; init; }

                public static void Map(IEndpointRouteBuilder app) => app.MapGet<Find>("/items");
            }
            """, []);

        IReadOnlyList<Diagnostic> reported =
            await AnalyzerVerifier<UnboundMemberAnalyzer>.DiagnosticsOf(shop, new Dictionary<string, string>());

        Assert.Equal(expected, Assert.Single(reported).Severity);
    }

    [Fact]
    public Task An_optional_property_without_a_source_is_reported_unless_it_is_hidden() =>
        new AnalyzerVerifier<UnboundMemberAnalyzer>().RunAsync("""
            using Catga.AspNetCore;
            using Microsoft.AspNetCore.Routing;

            public sealed record Filter(string Word);

            public sealed record Find(int Page) : IQuery<int>
            {
                public Filter? Filter { get; init; }

                [System.Text.Json.Serialization.JsonIgnore]
                public Filter? OfUser { get; init; }
            }

            public static class Endpoints
            {
                public static void Map(IEndpointRouteBuilder app) => app.MapGet<[|Find|]>("/items");
            }
            """,
            "'Filter' of 'Find' has no source: the request has no body, and 'Filter' cannot be parsed from a string. "
                + "Implement IParsable<Filter>, or add an attribute such as [FromServices] to 'Filter'.");
}
