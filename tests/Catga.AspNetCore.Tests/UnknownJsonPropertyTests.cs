using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;

namespace Catga.AspNetCore.Tests;

public sealed class UnknownJsonPropertyTests
{
    [Theory]
    [InlineData("""{"name":"a","z":1}""")]
    [InlineData("""{ "y" : {"name":[2]}, "id":5, "name":"a", "z":null }""")]
    [InlineData("""{"name":"a"}""")]
    public async Task JsonExtensionData_receives_unknown_properties_alongside_a_route_value_as_in_minimal_apis(string body)
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(app =>
        {
            app.MapPut<EditTag>("/ours/{id}");
            app.MapPut("/theirs/{id}", (int id, EditTag tag) => tag with { Id = id });
        });

        Answer ours = await server.SendAsync("PUT", "/ours/5", body);
        Answer theirs = await server.SendAsync("PUT", "/theirs/5", body);

        Assert.Equal(theirs.Text, BoundValueFormatter.In(ours));
    }

    public sealed record EditTag : ICommand<JsonElement>
    {
        public int Id { get; set; }

        public string? Name { get; set; }

        [JsonExtensionData]
        public Dictionary<string, JsonElement>? More { get; set; }
    }

    internal sealed class EditTagHandler : IRequestHandler<EditTag, JsonElement>
    {
        public ValueTask<CatgaResult<JsonElement>> HandleAsync(EditTag request, CancellationToken cancellationToken) =>
            BoundValueFormatter.AsJson(request);
    }
}
