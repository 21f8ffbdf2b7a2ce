using System.Net;

namespace Catga.AspNetCore.Tests.Memory;

public sealed class LongJsonPropertyNameTests
{
    private const int LongestName = 250_000;

    [Theory]
    [InlineData("/imports")]
    [InlineData("/imports/5")]
    public async Task A_key_that_is_one_byte_too_long_is_refused_with_the_limit(string path)
    {
        await using KestrelTestApplication server = await StartAsync();

        Answer longest = await server.SendAsync("POST", path, WithKey(LongestName));
        Answer longer = await server.SendAsync("POST", path, WithKey(LongestName + 1));

        Assert.Equal([HttpStatusCode.NoContent, HttpStatusCode.BadRequest], [longest.Status, longer.Status]);
        Assert.Contains("is 250001 bytes long. The limit is 250000.", longer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(":")]
    [InlineData("""\":""")]
    [InlineData("""\\""")]
    [InlineData("""\\\":""")]
    public async Task A_long_value_is_not_mistaken_for_a_property_name_whatever_it_ends_with(string end)
    {
        await using KestrelTestApplication server = await StartAsync();
        string json = $$"""{"text":"{{new string('a', 2 * LongestName)}}{{end}}","numbers":[1]}""";

        Answer answer = await server.SendAsync("POST", "/imports", json);

        Assert.Equal(HttpStatusCode.NoContent, answer.Status);
    }

    private static string WithKey(int bytes) => $$"""{"byName":{"\"{{new string('a', bytes - 2)}}" : {"q":1} } }""";

    private static Task<KestrelTestApplication> StartAsync() => KestrelTestApplication.StartAsync(app =>
    {
        app.MapPost<Import>("/imports");
        app.MapPost<Import>("/imports/{id}");
    });
}
