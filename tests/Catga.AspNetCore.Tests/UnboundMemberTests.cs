using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ModelBinding;
using Microsoft.AspNetCore.Routing;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks that no member stays unbound unless the application opts out .</summary>
public sealed class UnboundMemberTests
{
    [Fact]
    public Task An_optional_object_in_a_query_stops_the_mapping() => AssertStopsAsync(MapQuery<Search>, "Near");

    [Fact]
    public Task An_optional_object_beside_a_file_stops_the_mapping() =>
        AssertStopsAsync(app => app.MapPost<Upload>("/").DisableAntiforgery(), "Place");

    [Fact]
    public Task A_second_member_for_the_whole_body_stops_the_mapping() =>
        AssertStopsAsync(app => app.MapPost<TwoBodies>("/"), "Second");

    [Fact]
    public Task A_required_member_that_json_cannot_create_stops_the_mapping() =>
        AssertStopsAsync(app => app.MapPost<Compare>("/"), "Value");

    [Fact]
    public async Task The_application_can_exclude_a_member_from_binding_or_set_it_itself()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(app =>
        {
            app.MapGet<OwnSearch>("/");
            app.MapPost<Upload>("/", (upload, _) => upload with { Place = new("Main Street") });
        });

        Assert.Equal("1", (await server.SendAsync("GET", "/")).Text);
    }

    [Fact]
    public Task A_list_without_a_setter_stops_the_mapping() => AssertStopsAsync(app => app.MapPost<Tag>("/"), "Tags", "CATGA1900");

    [Theory]
    [InlineData("PUT")]
    [InlineData("GET")]
    public Task A_member_with_only_JsonIgnore_that_a_query_could_set_stops_the_mapping(string method) => AssertStopsAsync(
        app => _ = method is "PUT" ? app.MapPut<EditUser>("/{id}") : app.MapGet<EditUser>("/{id}"), "Page", "CATGA1900");

    [Theory]
    [InlineData("PUT")]
    [InlineData("GET")]
    public async Task A_query_cannot_set_a_BindNever_member(string method)
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(
            app => _ = method is "PUT" ? app.MapPut<EditUser>("/{id}/{page}") : app.MapGet<EditUser>("/{id}/{page}"));

        Answer answer = await server.SendAsync(method, "/5/20?level=100", method is "PUT" ? "{}" : null);

        Assert.Equal("25", answer.Text);
    }

    private static async Task AssertStopsAsync(Action<IEndpointRouteBuilder> map, string member, string code = "CATGA1900")
    {
        InvalidOperationException refused =
            await Assert.ThrowsAsync<InvalidOperationException>(() => KestrelTestApplication.StartAsync(map));

        Assert.StartsWith($"{code}: The member {member} of ", refused.Message, StringComparison.Ordinal);
    }

    // A generic method, because the analyzer would report the mistake.
    private static void MapQuery<TQuery>(IEndpointRouteBuilder app)
        where TQuery : notnull => app.MapGet<TQuery>("/");

    public sealed record Search : IQuery<int>
    {
        public Address? Near { get; init; }
    }

    public sealed record OwnSearch : IQuery<int>
    {
        [JsonIgnore]
        public Address? Near { get; init; }
    }

    public sealed record Upload(IFormFile File) : ICommand<int>
    {
        public Address? Place { get; init; }
    }

    public sealed record TwoBodies([FromBody] Address First, [FromBody] Address? Second) : ICommand<int>;

    public sealed class EditUser : ICommand<int>
    {
        [JsonIgnore]
        public int Id { get; set; }

        [JsonIgnore]
        public int Page { get; set; }

        [JsonIgnore]
        [BindNever]
        public int Level { get; set; }
    }

    internal sealed class EditUserHandler : IRequestHandler<EditUser, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(EditUser request, CancellationToken cancellationToken) =>
            new(request.Id + request.Page + request.Level);
    }

    public sealed record Compare(IComparable Value) : ICommand<int>;

    public sealed record Tag(IReadOnlyList<string> Names) : ICommand<int>
    {
        public IList<string> Tags { get; } = [];

        public IList<string> Both => [.. Names, .. Tags];
    }

    internal sealed class UnboundHandler :
        IRequestHandler<Search, int>, IRequestHandler<OwnSearch, int>, IRequestHandler<Upload, int>,
        IRequestHandler<TwoBodies, int>, IRequestHandler<Compare, int>, IRequestHandler<Tag, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(Search request, CancellationToken cancellationToken) => new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(OwnSearch request, CancellationToken cancellationToken) =>
            new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(Upload request, CancellationToken cancellationToken) => new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(TwoBodies request, CancellationToken cancellationToken) =>
            new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(Compare request, CancellationToken cancellationToken) => new(1);

        public ValueTask<CatgaResult<int>> HandleAsync(Tag request, CancellationToken cancellationToken) => new(1);
    }
}
