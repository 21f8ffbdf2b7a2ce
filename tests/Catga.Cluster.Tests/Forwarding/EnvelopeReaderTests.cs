using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Cluster.Forwarding;

namespace Catga.Cluster.Tests.Forwarding;

/// <summary>Compares the reader with the generated serializer. A member that the reader lacks fails these tests.</summary>
public sealed class EnvelopeReaderTests
{
    private static readonly string[] Payloads = ["null", "-1.5e3", "true", "\"a \\\" ] }\"", "{}", "{ \"body\": [1, {\"x\": null}] }"];

    private readonly Random _random = new(104);

    [Fact]
    public void Random_commands_are_read_as_by_the_serializer() => Compare(
        () => [Create(ForwardingJson.Default.ForwardedCommand), Create(ForwardingJson.Default.ForwardedCommand)],
        static json => EnvelopeReader.ReadCommands(json),
        ForwardingJson.Default.ForwardedCommandArray);

    [Fact]
    public void Random_responses_are_read_as_by_the_serializer() => Compare(
        () => Create(ForwardingJson.Default.ForwardedCommandResponse),
        static json => EnvelopeReader.ReadResponse(json),
        ForwardingJson.Default.ForwardedCommandResponse);

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("[")]
    [InlineData("[1]")]
    [InlineData("[{}]")]
    [InlineData("[] []")]
    [InlineData("""[{"commandId":7}]""")]
    [InlineData("""[{"commandId":"7"}]""")]
    [InlineData("""[{"timeout":"soon"}]""")]
    public void An_invalid_request_causes_a_JsonException(string json) =>
        Assert.ThrowsAny<JsonException>(() => EnvelopeReader.ReadCommands(Encoding.UTF8.GetBytes(json)));

    private static void Compare<T>(Func<T> create, Func<byte[], T> read, JsonTypeInfo<T> type)
    {
        for (int round = 0; round < 500; round++)
        {
            // A later release can add members.
            string text = JsonSerializer.Serialize(create(), type);
            byte[] json = Encoding.UTF8.GetBytes(
                text.Insert(text.IndexOf('{', StringComparison.Ordinal) + 1, $"\"{new string('x', round % 50)}\":{{\"node\":[1]}},"));

            Assert.Equal(JsonSerializer.Serialize(JsonSerializer.Deserialize(json, type)!, type), JsonSerializer.Serialize(read(json), type));
        }
    }

    private T Create<T>(JsonTypeInfo<T> type)
        where T : class, new()
    {
        T envelope = new();
        foreach (JsonPropertyInfo member in type.Properties.Where(each => each.IsRequired || _random.Next(2) == 0))
            member.Set?.Invoke(envelope, CreateValue(Nullable.GetUnderlyingType(member.PropertyType) ?? member.PropertyType));
        return envelope;
    }

    private object CreateValue(Type type)
    {
        string text = $"<Müller \"{_random.Next()}\">\n😀";
        Dictionary<string, string> headers = new(StringComparer.Ordinal) { [text] = text };
        object[] values =
        [
            text, true, _random.Next(), _random.NextInt64(), ~(ulong)_random.NextInt64(), new Guid(_random.Next(), 1, 2, new byte[8]), headers, new List<string> { text },
            TimeSpan.FromTicks(_random.NextInt64(-TimeSpan.TicksPerDay, 3 * TimeSpan.TicksPerDay)), (ForwardedOutcome)_random.Next(5),
            new ReadOnlyMemory<byte>(Encoding.UTF8.GetBytes(Payloads[_random.Next(Payloads.Length)])), CatgaError.Invalid(text),
            new ForwardedUser(text, "name", "role", [new("name", text)]), new ForwardedDelivery(Guid.Empty, text, text, 2, headers),
            new KeyFence(text, text, 7),
        ];
        return values.First(type.IsInstanceOfType);
    }
}
