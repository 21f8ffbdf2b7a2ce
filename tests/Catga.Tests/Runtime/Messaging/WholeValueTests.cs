using System.Collections.Immutable;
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

namespace Catga.Tests.Runtime.Messaging;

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

    [Flags]
    private enum Many { None = 0, List = 1, Read = 2, Write = 4, Delete = 8, Share = 16, Print = 32, Copy = 64, Move = 128, Sign = 256, Audit = 512 }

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
    public void A_long_list_of_numbers_without_names_is_sent_and_the_other_values_keep_their_names()
    {
        OldLevel[] levels = [.. Enumerable.Range(100, 5_000).Select(number => (OldLevel)number), OldLevel.FinalNotice];

        Assert.Equal(
            [.. Enumerable.Range(100, 5_000).Select(number => (NewLevel)number), NewLevel.FinalNotice],
            Send<Box<NewLevel[]>>(new Box<OldLevel[]>(levels)).Value);
    }

    [Fact]
    public void A_message_whose_enum_names_do_not_fit_into_a_header_is_refused()
    {
        Many[] combinations = [.. Enumerable.Range(0, 1_024).Select(number => (Many)number)];

        Assert.Contains("32 KB", Assert.Throws<InvalidOperationException>(() => Send<Box<Many[]>>(new Box<Many[]>(combinations))).Message);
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
    public void A_number_without_notes_is_read_even_if_it_has_no_name()
    {
        Assert.Equal(NewLevel.Collections, Read<Box<NewLevel>>("""{"value":2}""").Value);
        Assert.Equal((NewLevel)429, Read<Box<NewLevel>>("""{"value":429}""").Value);
        Assert.Equal(~Rights.Write, Read<Box<Rights>>("""{"value":-3,"removed":null}""").Value);
        Assert.Equal(~Rights.Write, _options.Values.ReadReply<Box<Rights>>("""{"value":-3}"""u8).Value.Value);
    }

    [Theory]
    [InlineData(JsonIgnoreCondition.WhenWritingNull, false)]
    [InlineData(JsonIgnoreCondition.WhenWritingNull, true)]
    [InlineData(JsonIgnoreCondition.WhenWritingDefault, false)]
    [InlineData(JsonIgnoreCondition.WhenWritingDefault, true)]
    public void A_value_that_the_options_omit_is_read_as_it_was_written(JsonIgnoreCondition condition, bool isGenerated)
    {
        _options = Configure(services => services.Configure<MessageSerializerOptions>(options =>
        {
            options.Json.DefaultIgnoreCondition = condition;
            options.Json.TypeInfoResolver = isGenerated ? GeneratedJson.Default : options.Json.TypeInfoResolver;
        }));

        AssertArrives(new Address(null!, 0) { Zone = null!, Floor = 0 });
        AssertArrives(new WithOptions(0, Mails: false, Currency: null!) { Region = null! });
    }

    [Fact]
    public void A_value_that_its_member_omits_is_read_as_it_was_written() => AssertArrives(new Sparse(null!, 0) { Zone = null! });

    [Fact]
    public void A_new_number_is_still_missing_if_the_options_omit_only_nulls()
    {
        _options = Configure(services => services.Configure<MessageSerializerOptions>(options => options.Json.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull));

        Assert.Contains("'vatRate'", Refusal<WithRate>(new Totaled(70)));
    }

    [Theory]
    [InlineData(JsonIgnoreCondition.WhenWritingNull)]
    [InlineData(JsonIgnoreCondition.WhenWritingDefault)]
    public void A_new_text_is_still_missing_if_the_options_omit_nulls(JsonIgnoreCondition condition)
    {
        _options = Configure(services => services.Configure<MessageSerializerOptions>(options => options.Json.DefaultIgnoreCondition = condition));

        Assert.Contains("'currency'", Refusal<Priced>(new Totaled(70)));
        AssertArrives(new Priced(70, null!));
    }

    [Fact]
    public void A_null_that_its_type_omits_is_read_as_it_was_written() => AssertArrives(new Terse { Zone = null });

    [Fact]
    public void A_stack_behind_an_interface_is_refused_instead_of_reversed() => Assert.Contains(
        "does not round-trip",
        Assert.Throws<InvalidOperationException>(() => Send<Box<IImmutableStack<int>>>(new Box<IImmutableStack<int>>(ImmutableStack.Create(1, 2)))).Message);

    [Fact]
    public void A_property_that_the_constructor_sets_arrives_although_read_only_ones_are_ignored()
    {
        _options = Configure(services => services.Configure<MessageSerializerOptions>(options => options.Json.IgnoreReadOnlyProperties = true));

        AssertArrives(new Fixed(7));
    }

    [Fact]
    public void A_stored_reply_has_the_digest_of_its_content_alone_and_still_knows_its_requester()
    {
        InboxKey content = new InboxKey("pay", Guid.Empty).WithContent(typeof(Totaled), """{"total":70}"""u8.ToArray());
        Requester ann = new(Requester.Hash("north"), Requester.Hash("ann"));
        byte[] reply = [.. _options.Values.WriteResponse(new Box<OldLevel>(OldLevel.FinalNotice), typeof(Box<OldLevel>)), .. content.From(ann).Suffix];

        byte[] stored = ReplySuffix.Toggle(content.From(ann).Digest.Span, reply);

        Assert.Equal(SHA256.HashData("""{"total":70}"""u8), stored);
        Assert.Equal(new(OldLevel.FinalNotice), JsonSerializer.Deserialize<Box<OldLevel>>(reply, JsonSerializerOptions.Web));
        Assert.Equal(new(NewLevel.FinalNotice), _options.Values.ReadReply<Box<NewLevel>>(reply).Value);
        Assert.Null(content.From(ann).CheckDigest(ReplySuffix.Toggle(stored, reply)));
        Assert.NotNull(content.From(ann with { User = Requester.Hash("bob") }).CheckDigest(ReplySuffix.Toggle(stored, reply)));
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
        string? notes = _options.Values.Annotate("""{"value":2}"""u8, _options.Json.GetTypeInfo<Box<OldLevel>>());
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
    public void A_local_date_of_another_zone_is_refused_but_any_other_time_keeps_its_instant()
    {
        DateTime day = new(2027, 2, 1, 0, 0, 0, DateTimeKind.Unspecified);
        DateTimeOffset elsewhere = new(day, TimeZoneInfo.Local.GetUtcOffset(day) - TimeSpan.FromMinutes(30));

        Assert.Contains("another time zone", Refusal<Box<DateTime>>(new Box<DateTimeOffset>(elsewhere)));
        Assert.Equal(elsewhere.AddHours(9).LocalDateTime, Send<Box<DateTime>>(new Box<DateTimeOffset>(elsewhere.AddHours(9))).Value);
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

    private void AssertArrives<T>(T value)
        where T : notnull => Assert.Equal((value, value), (Send<T>(value), Reply<T>(value).GetValueOrThrow()));

    private string Refusal<T>(object message) => Assert.Throws<UnreadableValueException>(() => Send<T>(message)).ToString().Split('\n')[0];

    private CatgaResult<T> Reply<T>(object response) => _options.Values.ReadReply<T>(_options.Values.WriteResponse(response, response.GetType()));

    private sealed record Gone;

    private sealed record Box<T>(T Value);

    private sealed record Totaled(decimal Total);

    private sealed record Address(string Street, int Number)
    {
        public required string Zone { get; init; }

        public required int Floor { get; init; }
    }

    private sealed record Sparse(
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string Street,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int Number)
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public required string Zone { get; init; }
    }

    private sealed record Priced(decimal Total, string Currency);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    private sealed record Terse
    {
        public string? Zone { get; init; } = "north";
    }

    private sealed record Fixed(int Number)
    {
        public int Number { get; } = Number;
    }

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

    [JsonSerializable(typeof(Address))]
    [JsonSerializable(typeof(WithOptions))]
    private sealed partial class GeneratedJson : JsonSerializerContext;
}
