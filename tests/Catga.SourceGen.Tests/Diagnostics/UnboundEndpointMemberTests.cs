using Catga.SourceGen.Diagnostics;
using Microsoft.AspNetCore.Mvc;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Tests.Diagnostics;

public sealed class UnboundEndpointMemberTests
{
    private const string Messages = """
        using Catga.AspNetCore;
        using Microsoft.AspNetCore.Mvc;
        using Microsoft.AspNetCore.Routing;

        public sealed record Filter(string Word);

        public sealed record FindByFilter(int Shop, Filter Filter) : IQuery<int>;

        public sealed record DeleteAll(List<Filter>? Filters) : ICommand;

        public sealed class FindRequired : IQuery<int>
        {
            public required Filter Filter { get; init; }
        }

        """;

    [Fact]
    public Task A_member_without_a_source_is_reported_where_the_request_is_mapped() =>
        RunAsync("""
            public static class Endpoints
            {
                public static void Map(IEndpointRouteBuilder app)
                {
                    app.MapGet<[|FindByFilter|]>("/items");
                    app.MapDelete<[|DeleteAll|]>("/items");
                    app.MapGet<[|FindRequired|]>("/items/all");
                }
            }
            """,
            "'Filter' of 'FindByFilter' has no source: the request has no body, and 'Filter' cannot be parsed from a string. "
                + "Implement IParsable<Filter>, or add an attribute such as [FromServices] to 'Filter'.",
            "'Filters' of 'DeleteAll' has no source: the request has no body, and 'Filter' cannot be parsed from a string. "
                + "Implement IParsable<Filter>, or add an attribute such as [FromServices] to 'Filters'.",
            "'Filter' of 'FindRequired' has no source: the request has no body, and 'Filter' cannot be parsed from a string. "
                + "Implement IParsable<Filter>, or add an attribute such as [FromServices] to 'Filter'.");

    [Fact]
    public Task Members_with_a_source_are_not_reported() =>
        RunAsync("""
            public enum Color { Red }

            public readonly record struct ItemId(int Value)
            {
                public static bool TryParse(string text, out ItemId id)
                {
                    id = default;
                    return true;
                }
            }

            public interface IClock;

            public sealed record FindByText(
                ItemId Id, ItemId? After, Color[] Colors, DateOnly Day, string? Word, Uri? Link, IReadOnlyList<Guid> Ids)
                : IQuery<int>;

            public sealed record FindWithServices([FromServices] Filter Filter, IClock Clock) : IQuery<int>;

            public sealed class FindWithDefaults : IQuery<int>
            {
                public Filter Filter { get; } = new("tea");

                public int Page { get; set; }
            }

            public static class Endpoints
            {
                public static void Map<TQuery>(IEndpointRouteBuilder app)
                    where TQuery : notnull
                {
                    app.MapGet<FindByText>("/a");
                    app.MapGet<FindWithServices>("/b");
                    app.MapGet<FindWithDefaults>("/c");
                    app.MapGet<TQuery>("/d");
                    app.MapPost<FindByFilter>("/e");
                }
            }
            """);

    private static Task RunAsync(string source, params string[] messages) =>
        new AnalyzerVerifier<UnboundMemberAnalyzer>
        {
            References = [MetadataReference.CreateFromFile(typeof(FromServicesAttribute).Assembly.Location)],
        }.RunAsync(Messages + source, messages);
}
