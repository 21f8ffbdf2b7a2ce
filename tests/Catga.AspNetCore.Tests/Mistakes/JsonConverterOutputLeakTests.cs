using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.AspNetCore.Tests.Mistakes;

/// <summary>A converter can sign or encrypt values, so a client must not get its output from an error.</summary>
public sealed class JsonConverterOutputLeakTests(JsonConverterOutputLeakTests.Endpoints endpoints) : IClassFixture<JsonConverterOutputLeakTests.Endpoints>
{
    [Theory]
    [InlineData("""{"document":"typo"}""", "document must be a valid Int32.")]
    [InlineData("""{"folder":"typo"}""", "folder must be a valid Int32.")]
    [InlineData("""{"color":"typo"}""", "color must be a valid Color.")]
    [InlineData("""{"trim":"typo"}""", "trim must be a valid Color.")]
    [InlineData("""{"extras":"typo"}""", "extras must be a valid Extras.")]
    [InlineData("""{"pages":"typo"}""", "pages must be a JSON array in which each value is a valid Int64.")]
    [InlineData("""{"link":{}}""", "link.target is missing. Send it in the JSON body. It must be a valid Int64.")]
    [InlineData("""{"document":"wrapped"}""", "document must be a valid Int32.")]
    [InlineData("""{"document":"listed"}""", "document must be a valid Int32.")]
    public async Task An_error_contains_no_text_from_a_converter_of_the_application(string body, string cause)
    {
        foreach (string path in new[] { "/documents", "/documents/7", "/custom" })
            Assert.Equal($"400 {cause}", CommonRequestErrorTests.CauseOf(await endpoints.Server.SendAsync("POST", path, body)));
    }

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Server = await KestrelTestApplication.StartAsync(
            app =>
            {
                app.MapPost<OpenSigned>("/documents");
                app.MapPost<OpenSigned>("/documents/{id}");
                app.MapPost("/custom", (OpenSigned command) => command.Id);
            },
            services => services.ConfigureHttpJsonOptions(options =>
            {
                options.SerializerOptions.Converters.Add(new SigningConverter<long>());
                options.SerializerOptions.Converters.Add(new SigningConverter<Extras>());
            }));

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }

    internal sealed record OpenSigned(
        int Id = 0,
        [property: JsonConverter(typeof(SigningConverter<int>))] int Document = 0,
        [property: JsonConverter(typeof(SigningConverter<int>))] int? Folder = null,
        [property: JsonConverter(typeof(SigningConverter<Color>))] Color Color = Color.Red,
        [property: JsonConverter(typeof(SigningConverter<Color>))] Color? Trim = null,
        Extras? Extras = null, long[]? Pages = null, Link? Link = null) : ICommand<int>;

    internal sealed record Link([property: JsonRequired] long Target);

    internal sealed class OpenSignedHandler : IRequestHandler<OpenSigned, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(OpenSigned request, CancellationToken cancellationToken) => new(request.Document);
    }

    internal sealed class SigningConverter<T> : JsonConverter<T>
        where T : struct
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString() switch
        {
            "signed" => default,
            "wrapped" => throw new JsonException("The signature is 'signed'.", new JsonException()),
            "listed" => throw new JsonException("Other signatures are valid, including: 'signed'."),
            _ => throw new JsonException(),
        };

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue("signed");
    }
}
