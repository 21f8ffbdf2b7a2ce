using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Messaging;
using Catga.Store;
using Catga.Testing;
using Catga.TestKit.Logs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using static Catga.Cluster.Tests.Store.Types.StoredTypeVersionSamples;

namespace Catga.Cluster.Tests.Store.Types;

public sealed class DroppedJsonMemberWarningTests : IDisposable
{
    private const string Code = "CATGA7430";

    private readonly LogLineRecorder _log = new();

    private IEnumerable<string> Warnings => _log.Lines.Where(line => line.Contains(Code, StringComparison.Ordinal));

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task Each_direction_of_a_rolling_update_reports_its_dropped_member()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            services => services.AddReplicatedStore().AddLogging(logging => logging.AddProvider(_log)),
            cancellationToken: TestStore.TestToken);

        await WriteOnNextLeaderAsync(cluster, new Old("Ann", "123"));
        await WriteOnNextLeaderAsync(cluster, new Canary("Ann", Blocked: true));
        await WriteOnNextLeaderAsync(cluster, new Old("Ann", "123"));

        Assert.Collection(
            Warnings,
            line => Assert.Contains("member that Canary does not have", line, StringComparison.Ordinal),
            line => Assert.Contains("member that Old does not have", line, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("""{"extra":0}""", "member that Tree does not have")]
    [InlineData("""{"ignored":1}""", "member that Tree does not have")]
    [InlineData("""{"list":[{"name":"a"},{"extra":1}]}""", "member that Old does not have")]
    [InlineData("""{"map":{"a":{"extra":1}}}""", "member that Old does not have")]
    [InlineData("""{"point":{"x":1,"y":2}}""", "member that Point does not have")]
    [InlineData("""{"pet":{"kind":"cat","lives":9,"extra":1}}""", "member that Cat does not have")]
    [InlineData("""{"any":{"a":[1]},"extra":1}""", "member that Tree does not have")]
    public async Task A_dropped_member_is_reported_once_at_any_depth(string stored, string expected)
    {
        using TestStore store = Open();

        await ReplaceAsync(store, JsonElement.Parse(stored), new Tree());
        await ReplaceAsync(store, JsonElement.Parse(stored), new Tree());

        Assert.Contains(expected, Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_keys_of_a_replaced_dictionary_stay_out_of_the_log()
    {
        using TestStore store = Open();

        await ReplaceAsync(store, new Dictionary<string, int>(StringComparer.Ordinal) { ["ann@example.com"] = 1 }, new Old("Ann", null));

        Assert.DoesNotContain("example.com", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_unchanged_type_causes_no_warning(bool preservesReferences)
    {
        using TestStore store = Open(services => services.Configure<MessageSerializerOptions>(
            options => options.Json.ReferenceHandler = preservesReferences ? ReferenceHandler.Preserve : null));
        Tree full = new()
        {
            List = [new("a", "b")],
            Map = new(StringComparer.Ordinal) { ["key"] = new("a", null) },
            Point = new(1),
            Pet = new Cat(9),
            Any = JsonElement.Parse("""{"a":1}"""),
            Pair = (1, 2),
            Converted = new("a", null),
        };

        await ReplaceAsync(store, full, new Tree());

        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task A_null_member_and_a_different_case_cause_no_warning()
    {
        using TestStore store = Open();

        await ReplaceAsync(store, JsonElement.Parse("""{"NAME":"Ann","fax":null}"""), new Canary("Ann", Blocked: true));

        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task A_custom_serializer_causes_no_warning()
    {
        using TestStore store = Open(services => services.AddSingleton<IStoreSerializer, OwnSerializer>());

        await ReplaceAsync(store, new Canary("Ann", Blocked: true), new Old("Ann", null));

        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task A_refused_write_does_not_hide_the_member_from_a_later_write_of_its_type()
    {
        using TestStore store = Open(services => services.Configure<CatgaOptions>(options => options.WarningsAsErrors.Add(Code)));
        Assert.Null((await store.Transact(transaction => transaction.Put("key", new Canary("Ann", true)))).Error);

        foreach (string name in (string[])["Ann", "Ann", "Bob"])
            await Assert.ThrowsAsync<InvalidOperationException>(async () => await store.Transact(transaction => transaction.Put("key", new Old(name, null))));
    }

    [Fact]
    public async Task As_an_error_the_warning_refuses_every_such_write_that_does_not_delete_first()
    {
        using TestStore store = Open(services => services.Configure<CatgaOptions>(options => options.WarningsAsErrors.Add(Code)));
        Old customer = new("Ann", null);

        for (int attempt = 0; attempt < 2; attempt++)
            await Assert.ThrowsAsync<InvalidOperationException>(() => ReplaceAsync(store, new Canary("Ann", true), customer));

        CatgaResult<Unit> intended = await store.Transact(transaction =>
        {
            Assert.True(transaction.Get<Canary>("key")!.Blocked);
            transaction.Delete("key");
            transaction.Put("key", customer);
        });
        Assert.Null(intended.Error);
    }

    [Fact]
    public async Task The_types_of_the_guide_keep_each_others_members()
    {
        using TestStore store = Open();
        await store.Transact(transaction => transaction.Put("key", new First.Customer("Ann", "123")));

        await UpdateAsync<Added.Customer>(store, customer => customer with { Blocked = true });
        await UpdateAsync<First.Customer>(store, customer => customer with { Name = customer.Name + " B" });
        await UpdateAsync<Renamed.Customer>(store, customer => customer with { FullName = customer.FullName + " C" });
        await UpdateAsync<Removed.Customer>(store, customer => customer with { Name = customer.Name + " D" });

        await store.Transact(transaction => Assert.Equal(new("Ann B C D", "123", true), transaction.Get<Added.Customer>("key")));
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task The_migration_of_the_guide_changes_all_pages()
    {
        using TestStore store = Open();
        for (int number = 0; number < 250; number++)
            await store.Transact(transaction => transaction.Put($"customers/{number}", new Added.Customer("Ann", "123", true)));

        await Removed.MigrateAsync(store.Store, TestStore.TestToken);

        await store.Transact(transaction => Assert.Equal(
            250, transaction.Scan<Added.Customer>("customers/").Count(entry => entry.Value is { Fax: null, Blocked: true })));
        Assert.Empty(Warnings);
    }

    private static async Task WriteOnNextLeaderAsync<T>(TestCluster cluster, T value)
    {
        cluster.Elect(cluster.Followers[0]);
        CatgaResult<Unit> result = await cluster.Leader.Services.GetRequiredService<IReplicatedStore>().TransactAsync<Unit>(
            (transaction, _) =>
            {
                transaction.Get<T>("key");
                transaction.Put("key", value);
                return new(Unit.Value);
            },
            TestStore.TestToken);
        Assert.Null(result.Error);
    }

    private static async Task ReplaceAsync<TOld, TNew>(TestStore store, TOld stored, TNew written)
    {
        Assert.Null((await store.Transact(transaction => transaction.Put("key", stored))).Error);
        Assert.Null((await store.Transact(transaction => transaction.Put("key", written))).Error);
    }

    private static Task<CatgaResult<Unit>> UpdateAsync<T>(TestStore store, Func<T, T> update) =>
        store.Transact(transaction => transaction.Put("key", update(transaction.Get<T>("key")!)));

    private TestStore Open(Action<IServiceCollection>? more = null) => new(more: services =>
    {
        services.AddLogging(logging => logging.AddProvider(_log));
        more?.Invoke(services);
    });

    private sealed record Old(string Name, string? Fax);

    private sealed record Canary(string Name, bool Blocked);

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
