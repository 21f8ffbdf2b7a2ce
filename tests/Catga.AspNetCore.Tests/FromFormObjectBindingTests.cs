using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;

namespace Catga.AspNetCore.Tests;

/// <summary>Minimal APIs silently drop these values of a <c>[FromForm]</c> object, and return 200.</summary>
public sealed class FromFormObjectBindingTests
{
    [Theory]
    [InlineData("sizes[0]=1 sizes[2]=3 sizes[10]=4", "sizes 1,3,4")]
    [InlineData("sizes[]=1 sizes[]=2", "sizes 1,2")]
    [InlineData("rooms[1].name=b", "rooms b:")]
    [InlineData("house.rooms[3].name=a house.rooms[3].doors[2]=7 house.rooms[5].name=b", "rooms a:7,b:")]
    [InlineData("counts[5]=1", "counts 5")]
    [InlineData("photos=@a photos=@b", "photos a,b")]
    [InlineData("house.photos[]=@a", "photos a")]
    [InlineData("plan=@a", "plan a")]
    [InlineData("plan=@a plan=@b", "400 plan")]
    [InlineData("plam=@a", "400 plam")]
    [InlineData("rooms[0].name=a rooms[0].photos=@a", "400 rooms[0].photos")]
    public async Task Each_field_and_file_is_bound_or_rejected_with_its_name(string fields, string expected)
    {
        await using KestrelTestApplication server =
            await KestrelTestApplication.StartAsync(app => app.MapPost<AddHouse>("/").DisableAntiforgery());
        using MultipartFormDataContent form = [];
        foreach (string[] field in $"title=Home {fields}".Split(' ').Select(each => each.Split('=')))
        {
            if (field[1] is ['@', .. string file])
                form.Add(new ByteArrayContent([1]), field[0], file);
            else
                form.Add(new StringContent(field[1]), field[0]);
        }

        Answer answer = await server.SendAsync("POST", "/", form);

        Assert.Equal(expected, BoundValueFormatter.In(answer).Trim('"'));
    }

    public sealed record AddHouse([FromForm] House House) : ICommand<JsonElement>;

    public sealed class House
    {
        public string? Title { get; set; }

        public List<int>? Sizes { get; set; }

        public List<Room>? Rooms { get; set; }

        public Dictionary<int, int>? Counts { get; set; }

        public IFormFile? Plan { get; set; }

        public List<IFormFile>? Photos { get; set; }
    }

    public sealed class Room
    {
        public string? Name { get; set; }

        public int[]? Doors { get; set; }

        public IFormFile[]? Photos { get; set; }
    }

    internal sealed class AddHouseHandler : IRequestHandler<AddHouse, JsonElement>
    {
        public ValueTask<CatgaResult<JsonElement>> HandleAsync(AddHouse request, CancellationToken cancellationToken)
        {
            House house = request.House;
            return BoundValueFormatter.AsJson(
                Describe("sizes", house.Sizes)
                + Describe("rooms", house.Rooms?.Select(room => $"{room.Name}:{string.Join(',', room.Doors ?? [])}"))
                + Describe("counts", house.Counts?.Keys)
                + Describe("plan", house.Plan is null ? null : new[] { house.Plan.FileName })
                + Describe("photos", house.Photos?.Select(file => file.FileName)));
        }

        private static string Describe<T>(string name, IEnumerable<T>? items) =>
            items?.ToArray() is { Length: > 0 } some ? $"{name} {string.Join(',', some)}" : "";
    }
}
