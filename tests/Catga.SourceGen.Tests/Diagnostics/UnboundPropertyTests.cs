using Catga.SourceGen.Diagnostics;

namespace Catga.SourceGen.Tests.Diagnostics;

public sealed class UnboundPropertyTests
{
    [Fact]
    public Task An_optional_property_without_a_source_is_reported_unless_it_is_hidden() =>
        new AnalyzerTest<UnboundMemberAnalyzer>().RunAsync("""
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
            "'Filter' of 'Find' has no source: the request has no body, and 'Filter' cannot be read from text. "
                + "Implement IParsable<Filter>, or add an attribute such as [FromServices] to 'Filter'.");
}
