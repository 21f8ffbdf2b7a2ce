using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Messaging;
using Catga.Store;
using Microsoft.Extensions.DependencyInjection;
using static Catga.Cluster.Tests.Store.Types.StoredTypeVersionSamples;

namespace Catga.Cluster.Tests.Store.Types;

/// <summary>A write keeps the stored members that its type lacks.</summary>
public sealed class UnknownMemberTests
{
    [Fact]
    public async Task An_old_release_keeps_the_member_that_a_new_one_has_added()
    {
        using TestStore store = new();
        await store.Transact(transaction => transaction.Put("key", new Canary("Ann", Blocked: true, Tier.Gold)));

        await UpdateAsync<Old>(store, customer => customer with { Name = "Ann B" });

        await store.Transact(transaction => Assert.Equal(new("Ann B", Blocked: true, Tier.Gold), transaction.Get<Canary>("key")));
    }

    [Fact]
    public async Task A_member_of_a_large_value_is_kept_after_writes_that_needed_no_scan()
    {
        using TestStore store = new();
        Old large = new(new('a', 10_000), null);
        for (int write = 0; write < 3; write++)
            await store.Transact(transaction => transaction.Put("key", large));
        await store.Transact(transaction => transaction.Put("key", new Canary(large.Name, Blocked: true, Tier.Gold)));

        for (int write = 0; write < 3; write++)
            await store.Transact(transaction => transaction.Put("key", large));

        await store.Transact(transaction => Assert.True(transaction.Get<Canary>("key")!.Blocked));
    }

    [Theory]
    [InlineData("""{"list":[{"name":"gone"},{"name":"a","extra":1}]}""", """{"name":"a","fax":null,"extra":1}""")]
    [InlineData("""{"map":{"key":{"name":"b","extra":1}}}""", """{"name":"a","fax":null,"extra":1}""")]
    [InlineData("""{"point":{"x":7,"y":2}}""", """{"x":1,"y":2}""")]
    [InlineData("""{"pet":{"kind":"cat","lives":1,"extra":1}}""", """{"kind":"cat","lives":9,"extra":1}""")]
    [InlineData("""{"any":{"b":[1]},"extra":1}""", """{"a":1}""")]
    public async Task A_member_is_kept_at_any_depth(string stored, string expected)
    {
        using TestStore store = new();

        Assert.Contains(expected, await ReplaceAsync(store, JsonElement.Parse(stored), Full()));
    }

    [Fact]
    public async Task A_changed_item_with_an_unknown_member_is_refused_until_the_removal_is_declared()
    {
        var stored = JsonElement.Parse("""{"list":[{"name":"before","extra":1}]}""");
        using TestStore store = new();
        using TestStore declared = new(more: services => services.AddConversion<Old>(json => json.Remove("extra")));

        Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => ReplaceAsync(store, stored, Full()));

        Assert.Contains("AddConversion<UnknownMemberTests.Old>", refusal.Message);
        Assert.DoesNotContain("extra", await ReplaceAsync(declared, stored, Full()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_unchanged_type_replaces_the_whole_value(bool preservesReferences)
    {
        using TestStore store = new(more: services => services.Configure<MessageSerializerOptions>(
            options => options.Json.ReferenceHandler = preservesReferences ? ReferenceHandler.Preserve : null));

        Assert.DoesNotContain("name", await ReplaceAsync(store, Full(), new Tree()));
    }

    [Fact]
    public async Task A_value_of_another_type_or_serializer_or_after_a_deletion_keeps_nothing()
    {
        using TestStore store = new();
        using TestStore custom = new(more: services => services.AddSingleton<IStoreSerializer, OwnSerializer>());

        Assert.DoesNotContain("Ann", await ReplaceAsync(store, new Old("Ann", null), new Tree()));
        Assert.DoesNotContain("Blocked", await ReplaceAsync(custom, new Canary("Ann", Blocked: true), new Old("Ann", null)));
        Assert.DoesNotContain("blocked", await ReplaceAsync(store, new Canary("Ann", Blocked: true), new Old("Ann", null), deletes: true));
    }

    [Fact]
    public async Task The_migration_of_the_guide_changes_all_pages()
    {
        using TestStore store = new(more: services => Removed.Register(services));
        for (int number = 0; number < 250; number++)
            await store.Transact(transaction => transaction.Put($"customers/{number}", new { Name = "Ann", Fax = "123", Blocked = true }));

        await Removed.MigrateAsync(store.Store, TestStore.TestToken);

        await store.Transact(transaction => Assert.Equal(
            250, transaction.Scan<JsonElement>("customers/").Count(entry => $"{entry.Value}" == """{"name":"Ann","blocked":true}""")));
    }

    private static Tree Full() => new()
    {
        List = [new("a", null)],
        Map = new(StringComparer.Ordinal) { ["key"] = new("a", null) },
        Point = new(1),
        Pet = new Cat(9),
        Any = JsonElement.Parse("""{"a":1}"""),
        Pair = (1, 2),
        Converted = new("a", null),
    };

    /// <summary>Returns the JSON that is stored in the end.</summary>
    private static async Task<string> ReplaceAsync<TOld, TNew>(TestStore store, TOld stored, TNew written, bool deletes = false)
    {
        string json = "";
        Assert.Null((await store.Transact(transaction => transaction.Put("key", stored))).Error);
        Assert.Null((await store.Transact(transaction =>
        {
            if (deletes)
                transaction.Delete("key");
            transaction.Put("key", written);
            json = transaction.Get<JsonElement>("key").GetRawText();
        })).Error);
        return json;
    }

    private static Task<CatgaResult<Unit>> UpdateAsync<T>(TestStore store, Func<T, T> update) =>
        store.Transact(transaction => transaction.Put("key", update(transaction.Get<T>("key")!)));

    private enum Tier { Basic, Gold }

    private sealed record Old(string Name, string? Fax);

    private sealed record Canary(string Name, bool Blocked, Tier Tier = Tier.Basic);

    private readonly record struct Point(int X);

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Cat), "cat")]
    private abstract record Pet;

    private sealed record Cat(int Lives) : Pet;

    private sealed class Tree
    {
        public List<Old>? List { get; init; }

        public Dictionary<string, Old>? Map { get; init; }

        public Point? Point { get; init; }

        public Pet? Pet { get; init; }

        public object? Any { get; init; }

        public (int First, int Second) Pair { get; init; }

        public int Computed => Pair.First;

        [JsonConverter(typeof(OwnConverter))]
        public Old? Converted { get; init; }

        [JsonIgnore]
        public int Ignored { get; init; }
    }

    private sealed class OwnConverter : JsonConverter<Old>
    {
        public override Old Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(JsonElement.ParseValue(ref reader).GetProperty("n").GetString()!, null);

        public override void Write(Utf8JsonWriter writer, Old value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, new { n = value.Name });
    }

    private sealed class OwnSerializer : IStoreSerializer
    {
        public byte[] Serialize<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value);

        public T Deserialize<T>(ReadOnlySpan<byte> bytes) => JsonSerializer.Deserialize<T>(bytes)!;
    }
}
