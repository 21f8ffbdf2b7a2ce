using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Catga.Inbox;
using Catga.Messaging;
using Catga.Messaging.Values;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Tests.Messaging;

/// <summary>One release writes a value, and another one reads it whole or not at all.</summary>
public sealed partial class WholeValueTests
{
    private MessageSerializerOptions _options = Configure();

    private enum OldLevel { Reminder, SecondReminder, FinalNotice, Collections }

    private enum NewLevel { Reminder, FinalNotice, Collections }

    [Flags]
    private enum Rights { None = 0, Read = 1, Write = 2 }

    [Flags]
    private enum MoreRights { None = 0, List = 1, Read = 2, Write = 4 }

    [Fact]
    public void A_renamed_member_is_refused_with_both_names_and_the_remedy()
    {
        string refusal = Refusal<Amounted>(new Totaled(70));

        Assert.Contains("'total'", refusal);
        Assert.Contains("'amount'", refusal);
        Assert.Contains("AddConversion<WholeValueTests.Amounted>", refusal);
    }

    [Fact]
    public void A_new_parameter_needs_a_default_value_or_a_nullable_type()
    {
        Assert.Contains("'vatRate'", Refusal<WithRate>(new Totaled(70)));
        Assert.Equal(new(70), Send<WithOptions>(new Totaled(70)));
    }

    [Fact]
    public void An_unknown_member_is_skipped_only_at_its_declared_default()
    {
        Assert.Equal(new(70), Send<Totaled>(new WithOptions(70)));
        Assert.Contains("'refund'", Refusal<Totaled>(new WithOptions(70, Refund: 0)));
        Assert.Contains("'mails'", Refusal<Totaled>(new WithOptions(70, Mails: false)));
        Assert.Contains("'currency'", Refusal<Totaled>(new WithOptions(70, Currency: "USD")));
        Assert.Contains("'level'", Refusal<Totaled>(new WithOptions(70, Level: OldLevel.Reminder)));
        Assert.Contains("'region'", Refusal<Totaled>(new WithOptions(70) { Region = "" }));
    }

    [Fact]
    public void A_renamed_member_does_not_exchange_its_default_for_another_one()
    {
        Assert.Contains("'value'", Refusal<Mailing>(new Box<bool>(false)));
        Assert.Contains("'value'", Refusal<Mailing>(new Box<OldLevel>(OldLevel.Reminder)));

        _options = Configure(services => services.AddConversion<Mailing>(json => json["mails"] = json.Remove("value", out JsonNode? value) ? value : true));
        Assert.False(Send<Mailing>(new Box<bool>(false)).Mails);
    }

    [Fact]
    public void A_number_is_not_rounded_and_an_ignored_member_is_not_dropped()
    {
        Assert.Contains("more digits", Refusal<Box<float>>(new Box<decimal>(1_234_567.89m)));
        Assert.Contains("more digits", Refusal<Box<double?>>(new Box<long>(9_007_199_254_740_993)));
        Assert.Contains("'value'", Refusal<Ignoring>(new Box<string>("keep")));
        Assert.Equal(12.5f, Send<Box<float>>(new Box<decimal>(12.500000m)).Value);
        Assert.All([Math.PI, double.Epsilon, double.MaxValue, 0.1 + 0.2], each => Assert.Equal(each, Send<Box<double>>(new Box<double>(each)).Value));
    }

    [Fact]
    public void Every_enum_value_of_a_long_list_has_its_name_or_the_message_is_refused()
    {
        OldLevel[] levels = [.. Enumerable.Range(100, 500).Select(number => (OldLevel)number), OldLevel.FinalNotice];

        Assert.Equal(NewLevel.FinalNotice, Send<Box<NewLevel[]>>(new Box<OldLevel[]>(levels)).Value[^1]);
        Assert.Throws<InvalidOperationException>(
            () => Send<Box<NewLevel[]>>(new Box<OldLevel[]>([.. Enumerable.Range(0, 5_000).Select(number => (OldLevel)number)])));
    }

    [Fact]
    public void An_enum_keeps_its_name_at_any_depth()
    {
        Box<Dictionary<string, Box<OldLevel?>[]>> sent = new(new(StringComparer.Ordinal) { ["a"] = [new(OldLevel.FinalNotice), new(OldLevel.Collections), new(null)] });

        Assert.Equal([new(NewLevel.FinalNotice), new(NewLevel.Collections), new(null)], Send<Box<Dictionary<string, Box<NewLevel?>[]>>>(sent).Value["a"]);
        Assert.Equal([NewLevel.Collections, NewLevel.FinalNotice], Send<Box<NewLevel[]>>(new Box<OldLevel[]>([OldLevel.Collections, OldLevel.FinalNotice])).Value);
        Assert.Equal(MoreRights.Read | MoreRights.Write, Send<Box<MoreRights>>(new Box<Rights>(Rights.Read | Rights.Write)).Value);
        Assert.Equal(new Letter<NewLevel>(NewLevel.FinalNotice), Send<Box<NewPost>>(new Box<OldPost>(new OldLetter(OldLevel.FinalNotice))).Value);
    }

    [Fact]
    public void A_removed_enum_member_is_refused_and_a_number_that_the_writer_had_no_name_for_is_kept()
    {
        Assert.Contains("SecondReminder", Refusal<Box<NewLevel>>(new Box<OldLevel>(OldLevel.SecondReminder)));
        Assert.Equal((NewLevel)17, Send<Box<NewLevel>>(new Box<NewLevel>((NewLevel)17)).Value);
    }

    [Fact]
    public void A_number_without_notes_is_read_if_it_is_defined()
    {
        Assert.Equal(NewLevel.Collections, Read<Box<NewLevel>>("""{"value":2}""").Value);
        Assert.Throws<UnreadableValueException>(() => Read<Box<NewLevel>>("""{"value":3}"""));
    }

    [Fact]
    public void The_JSON_of_a_message_and_of_a_response_stays_readable_without_Catga()
    {
        Box<OldLevel> value = new(OldLevel.FinalNotice);

        Assert.Equal("""{"value":2}"""u8.ToArray(), new MessageSerializer(Options.Create(_options)).Serialize(value));
        Assert.Equal(value, JsonSerializer.Deserialize<Box<OldLevel>>(_options.Values.WriteResponse(value, value.GetType()), JsonSerializerOptions.Web));
    }

    [Fact]
    public void Notes_of_another_value_and_text_that_looks_like_notes_are_ignored()
    {
        string? notes = _options.Values.Annotate("""{"value":2}"""u8, _options.Json.GetTypeInfo(typeof(Box<OldLevel>)));
        Dictionary<string, string?> text = new(StringComparer.Ordinal) { ["a"] = "b", [$"catga:{notes}"] = null };

        Assert.Equal(NewLevel.Collections, Read<Box<NewLevel>>("""{"value": 2}""", notes).Value);
        Assert.Equal(text, Send<Box<Dictionary<string, string?>>>(new Box<Dictionary<string, string?>>(text)).Value);
    }

    [Fact]
    public void A_conversion_renames_removes_and_sees_enum_names_in_nested_objects()
    {
        _options = Configure(services => services
            .AddConversion<Amounted>(json => Rename(json, "total", "amount"))
            .AddConversion<Totaled>(json => json.Remove("currency"))
            .AddConversion<Box<NewLevel>>(json => json["value"] = $"{json["value"]}".Replace("Second", "", StringComparison.Ordinal))
            .AddConversion<Box<int>>(json => json["value"] = $"{json["value"]}".Length));

        Assert.Equal([new(70)], Send<Box<Amounted[]>>(new Box<Totaled[]>([new(70)])).Value);
        Assert.Equal(new(70), Send<Totaled>(new WithOptions(70, Currency: "USD")));
        Assert.Equal(NewLevel.Reminder, Send<Box<NewLevel>>(new Box<OldLevel>(OldLevel.SecondReminder)).Value);
        Assert.Equal(3, Send<Box<int>>(new Box<string>("tea")).Value);
        Assert.Contains("'mails'", Refusal<Totaled>(new WithOptions(70, Mails: false)));

        static void Rename(JsonObject json, string from, string to)
        {
            if (json.Remove(from, out JsonNode? value))
                json[to] = value;
        }
    }

    [Fact]
    public void An_error_contains_no_dictionary_key_and_no_value()
    {
        Box<Dictionary<string, string>> addresses = new(new(StringComparer.Ordinal) { ["ann@example.com"] = "bob", ["carol"] = "bob" });

        Assert.All(
            [Refusal<Box<Totaled>>(addresses), Refusal<Box<Dictionary<string, int>>>(addresses), Refusal<Box<Dictionary<string, NewLevel>>>(addresses)],
            refusal => Assert.DoesNotMatch("ann@|bob|carol", refusal));
    }

    [Fact]
    public void A_dictionary_key_policy_does_not_change_keys()
    {
        _options = Configure(services => services.Configure<MessageSerializerOptions>(options => options.Json.DictionaryKeyPolicy = JsonNamingPolicy.CamelCase));

        Assert.Equal(["Tea"], Send<Dictionary<string, int>>(new Dictionary<string, int>(StringComparer.Ordinal) { ["Tea"] = 1 }).Keys);
    }

    [Fact]
    public void A_local_time_of_another_zone_is_refused()
    {
        DateTime day = new(2027, 2, 1, 0, 0, 0, DateTimeKind.Unspecified);
        DateTimeOffset elsewhere = new(day, TimeZoneInfo.Local.GetUtcOffset(day) - TimeSpan.FromMinutes(30));

        Assert.Contains("another time zone", Refusal<Box<DateTime>>(new Box<DateTimeOffset>(elsewhere)));
        Assert.All(Enum.GetValues<DateTimeKind>(), kind => Assert.Equal(day, Send<Box<DateTime>>(new Box<DateTime>(DateTime.SpecifyKind(day, kind))).Value));
    }

    [Fact]
    public void A_response_may_have_another_member_but_not_a_renamed_one()
    {
        CatgaResult<Settable> renamed = Reply<Settable>(new Totaled(70));

        Assert.Equal(new(70), Reply<Totaled>(new WithOptions(70, Currency: "USD")).Value);
        Assert.Equal([new(NewLevel.FinalNotice)], Reply<Box<NewLevel>[]>(new Box<OldLevel>[] { new(OldLevel.FinalNotice) }).Value);
        Assert.Equal("catga.unreadable_reply", renamed.Error?.Code);
        Assert.StartsWith("The command has taken effect", renamed.Error!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_response_carries_its_internal_member() =>
        Assert.Equal("north", Reply<Settable>(new Settable { Tenant = "north" }).Value.Tenant);

    [Fact]
    public void A_repeat_matches_the_digest_of_a_release_with_fewer_optional_members()
    {
        byte[] recorded = SHA256.HashData("""{"total":70}"""u8);

        Assert.Null(KeyOf(new WithOptions(70)).CheckDigest(recorded, _options.Values));
        Assert.NotNull(KeyOf(new WithOptions(70, Refund: 0)).CheckDigest(recorded, _options.Values));
        Assert.NotNull(KeyOf(new WithOptions(71)).CheckDigest(recorded, _options.Values));

        InboxKey KeyOf(WithOptions request) =>
            new InboxKey("pay", Guid.Empty).WithContent(typeof(WithOptions), JsonSerializer.SerializeToUtf8Bytes(request, _options.Json));
    }

    [Fact]
    public void Generated_JSON_code_gives_a_new_property_its_initial_value()
    {
        _options = Configure(services => services.Configure<MessageSerializerOptions>(options => options.Json.TypeInfoResolver = GeneratedJson.Default));

        Assert.Equal("north", Read<WithOptions>("""{"total":70}""").Region);
    }

    private static MessageSerializerOptions Configure(Action<IServiceCollection>? more = null)
    {
        IServiceCollection services = new ServiceCollection().AddMessaging();
        more?.Invoke(services);
        using ServiceProvider provider = services.BuildServiceProvider();
        return provider.GetRequiredService<IOptions<MessageSerializerOptions>>().Value;
    }

    private T Read<T>(string json, string? notes = null) =>
        (T)new MessageSerializer(Options.Create(_options)).DeserializeWhole(Encoding.UTF8.GetBytes(json), notes, typeof(T));

    private T Send<T>(object message)
    {
        MessageSerializer serializer = new(Options.Create(_options));
        byte[] json = serializer.Serialize(message);
        return Read<T>(Encoding.UTF8.GetString(json), serializer.Annotate(json, message.GetType()));
    }

    private string Refusal<T>(object message) => Assert.Throws<UnreadableValueException>(() => Send<T>(message)).ToString().Split('\n')[0];

    private CatgaResult<T> Reply<T>(object response) => _options.Values.ReadReply<T>(_options.Values.WriteResponse(response, response.GetType()));

    private sealed record Box<T>(T Value);

    private sealed record Totaled(decimal Total);

    private sealed record Mailing(bool Mails = true);

    private sealed record Ignoring([property: JsonIgnore] string? Value = null);

    private sealed record Amounted(decimal Amount);

    private sealed record WithRate(decimal Total, decimal VatRate);

    private sealed record WithOptions(decimal Total, int? Refund = null, bool Mails = true, string Currency = "EUR", OldLevel Level = OldLevel.FinalNotice)
    {
        public string Region { get; init; } = "north";

        public decimal Gross => Total * 2;
    }

    private sealed class Settable
    {
        public decimal Amount { get; set; }

        internal string? Tenant { get; set; }
    }

    [JsonDerivedType(typeof(OldLetter), "letter")]
    private abstract record OldPost;

    private sealed record OldLetter(OldLevel Level) : OldPost;

    [JsonDerivedType(typeof(Letter<NewLevel>), "letter")]
    private abstract record NewPost;

    private sealed record Letter<T>(T Level) : NewPost;

    [JsonSerializable(typeof(WithOptions))]
    private sealed partial class GeneratedJson : JsonSerializerContext;
}
