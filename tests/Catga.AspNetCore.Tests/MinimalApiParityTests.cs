using System.ComponentModel.DataAnnotations;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Catga.Behaviors;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.AspNetCore.Tests;

/// <summary>The same requests go through <c>MapPost&lt;T&gt;</c>, and through a minimal API that validates them.</summary>
public sealed class MinimalApiParityTests(MinimalApiParityTests.Servers servers) : IClassFixture<MinimalApiParityTests.Servers>
{
    [Theory]
    [InlineData("/users", """{"name":"ann"}""", 200)]
    [InlineData("/users", """{"name":"taken"}""", 400)]
    [InlineData("/users", """{"name":"much too long"}""", 400)]
    [InlineData("/teams", """{"members":[{"name":"ann"},{"name":"bob"}]}""", 200)]
    [InlineData("/teams", """{"members":[{"name":"ann"},{"name":"taken"}]}""", 400)]
    [InlineData("/teams", """{"members":[]}""", 400)]
    [InlineData("/rooms", """{"name":"north"}""", 200)]
    [InlineData("/rooms", """{"name":"taken"}""", 400)]
    [InlineData("/tags", """{"name":"new"}""", 200)]
    [InlineData("/tags", """{"name":"taken"}""", 400)]
    [InlineData("/albums/7", """{"is_public":false,"COVER-TEXT":"a"}""", 200)]
    [InlineData("/albums/7", """{"isPublic":false}""", 200)]
    [InlineData("/notes/7", """{"text":"a","isPinned":true}""", 200)]
    [InlineData("/counts/7", "{}", 200)]
    [InlineData("/shapes", """{"shape":{"$type":"Circle","radius":2}}""", 200)]
    [InlineData("/shapes", """{"shape":{"$type":"Oval"}}""", 400)]
    [InlineData("/sizes", """{"size":3}""", 200)]
    [InlineData("/sizes", """{"size":true,"other":null,"more":[1,false]}""", 200)]
    [InlineData("/sizes", """{"size":{}}""", 400)]
    [InlineData("/payments", """{"isCard":true}""", 200)]
    [InlineData("/payments", """{"isCard":false}""", 200)]
    public async Task The_status_and_the_values_are_equal(string path, string body, int status)
    {
        Answer plain = await servers.Plain.SendAsync("POST", path, body);
        Answer mapped = await servers.Mapped.SendAsync("POST", path, body);

        Assert.Equal((status, status), ((int)plain.Status, (int)mapped.Status));
        if (status == 200)
            Assert.Equal(plain.Text, mapped.Text);
    }

    // A minimal API lets the handler get a null or an empty union that the type of the request rules out.
    [Theory]
    [InlineData("/sizes", """{"size":null}""")]
    [InlineData("/sizes", """{"size":1,"more":[null]}""")]
    [InlineData("/sizes", "{}")]
    [InlineData("/shapes", """{"shape":null}""")]
    public async Task Only_Catga_refuses_a_missing_value(string path, string body)
    {
        Answer plain = await servers.Plain.SendAsync("POST", path, body);
        Answer mapped = await servers.Mapped.SendAsync("POST", path, body);

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.BadRequest), (plain.Status, mapped.Status));
    }

    [Fact]
    public async Task An_empty_union_is_also_refused_beside_a_route_parameter() =>
        Assert.Equal(["size"], (await servers.Mapped.SendAsync("POST", "/sizes/1", """{"size":null}""")).Refused);

    [Fact]
    public async Task A_rule_for_the_whole_request_waits_for_the_asynchronous_rules_of_its_members() => Assert.Equal(
        ["members[0].name"],
        (await servers.Mapped.SendAsync("POST", "/teams", """{"members":[{"name":"taken"}]}""")).Refused);

    // A minimal API uses the names of the code.
    [Theory]
    [InlineData("""{"full_name":"long"}""", "full_name")]
    [InlineData("""{"all_labels":[{"zip":"1"},{"zip":"long"}]}""", "all_labels[1].zip")]
    [InlineData("""{"content":{"zip":"long"}}""", "content.zip")]
    [InlineData("""{"is_empty":true}""", "")]
    public async Task Only_Catga_names_an_invalid_field_as_the_client_has_sent_it(string body, string field) =>
        Assert.Equal([field], (await servers.Mapped.SendAsync("POST", "/parcels", body)).Refused);

    [Fact]
    public async Task With_both_kinds_of_validation_only_that_of_Catga_runs()
    {
        await using KestrelTestApplication both = await KestrelTestApplication.StartAsync(
            app => app.MapPost<AddUser>("/users"), services => Servers.Configure(services.AddValidation()));

        Answer refusal = await both.SendAsync("POST", "/users", """{"name":"taken"}""");

        Assert.Equal(["name"], refusal.Refused);
        Assert.Equal(CatgaErrorCodes.Invalid, refusal.Json.GetProperty("code").GetString());
    }

    [Theory]
    [InlineData("/users")]
    [InlineData("/teams")]
    [InlineData("/shapes")]
    [InlineData("/sizes")]
    [InlineData("/payments")]
    public async Task The_schemas_are_equal(string path)
    {
        OpenApiOperation plain = await servers.Plain.DescriptionOfAsync("post", path);
        OpenApiOperation mapped = await servers.Mapped.DescriptionOfAsync("post", path);

        Assert.Equal($"{plain.Body}", $"{mapped.Body}");
        Assert.Equal($"{plain.Response("200", "application/json")}", $"{mapped.Response("200", "application/json")}");
    }

    [Fact]
    public async Task The_schema_of_a_body_has_the_names_of_the_serializer_and_no_route_parameter() =>
        Assert.Equal(["is_public", "COVER-TEXT"], (await servers.Mapped.DescriptionOfAsync("post", "/albums/{id}")).BodyMembers);

    public sealed class Servers : IAsyncLifetime
    {
        internal KestrelTestApplication Plain { get; private set; } = null!;

        internal KestrelTestApplication Mapped { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            Plain = await KestrelTestApplication.StartAsync(
                app =>
                {
                    app.MapPost("/users", (AddUser request) => request);
                    app.MapPost("/teams", (AddTeam request) => request);
                    app.MapPost("/rooms", (AddRoom request) => request);
                    app.MapPost("/tags", (AddTag request) => request);
                    app.MapPost("/albums/{id}", (int id, ShareAlbum request) => request with { Id = id });
                    app.MapPost("/notes/{id}", (int id, EditNote request) => request with { Id = id });
                    app.MapPost("/counts/{id}", (int id, SetCount request) => request with { Id = id });
                    app.MapPost("/shapes", (Draw request) => request);
                    app.MapPost("/sizes", (Resize request) => request);
                    app.MapPost("/payments", (FindPayment request) => request.Choose());
                },
                services => Configure(services.AddValidation()));
            Mapped = await KestrelTestApplication.StartAsync(
                app =>
                {
                    app.MapPost<AddUser>("/users");
                    app.MapPost<AddTeam>("/teams");
                    app.MapPost<AddRoom>("/rooms");
                    app.MapPost<AddTag>("/tags");
                    app.MapPost<ShareAlbum>("/albums/{id}");
                    app.MapPost<EditNote>("/notes/{id}");
                    app.MapPost<SetCount>("/counts/{id}");
                    app.MapPost<Ship>("/parcels");
                    app.MapPost<Draw>("/shapes");
                    app.MapPost<Resize>("/sizes");
                    app.MapPost<ResizeItem>("/sizes/{id}");
                    app.MapPost<FindPayment>("/payments");
                },
                Configure);
        }

        public async ValueTask DisposeAsync()
        {
            await Plain.DisposeAsync();
            await Mapped.DisposeAsync();
        }

        internal static void Configure(IServiceCollection services) => services
            .AddHttpContextAccessor()
            .AddScoped<TakenNames>()
            .ConfigureHttpJsonOptions(options =>
            {
                options.SerializerOptions.InferClosedTypePolymorphism = true;
                options.SerializerOptions.TypeInfoResolver = options.SerializerOptions.TypeInfoResolver!.WithAddedModifier(contract =>
                {
                    if (contract.Type == typeof(EditNote))
                        contract.Properties.Remove(contract.Properties.Single(member => member.Name == "isPinned"));
                });
            });
    }

    /// <summary>Works only in the scope of the HTTP request, like a service that knows its tenant.</summary>
    public sealed class TakenNames(IHttpContextAccessor http)
    {
        public ValidationResult? Check(object? name, string? member)
        {
            Assert.Same(this, http.HttpContext!.RequestServices.GetRequiredService<TakenNames>());
            return name is "taken" ? new("The name is taken.", member is null ? null : [member]) : ValidationResult.Success;
        }
    }

    [AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
    public sealed class UnusedAttribute : AsyncValidationAttribute
    {
        protected override ValidationResult IsValid(object? value, ValidationContext validationContext) =>
            throw new InvalidOperationException("The rule is asynchronous.");

        protected override async Task<ValidationResult?> IsValidAsync(object? value, ValidationContext validationContext, CancellationToken cancellationToken)
        {
            await Task.Yield();
            return validationContext.GetRequiredService<TakenNames>().Check(value, validationContext.MemberName);
        }
    }

    [AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
    public sealed class FreeAttribute : ValidationAttribute
    {
        protected override ValidationResult? IsValid(object? value, ValidationContext validationContext) =>
            validationContext.GetRequiredService<TakenNames>().Check(value, validationContext.MemberName);
    }

    public sealed record AddUser([Unused, MaxLength(8)] string Name) : ICommand<AddUser>;

    public sealed record Member([Unused] string Name);

    public sealed record AddTeam(IReadOnlyList<Member> Members) : ICommand<AddTeam>, IValidatableObject
    {
        public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
            Members.Count < 2 ? [new("A team has two members.", [nameof(Members)])] : [];
    }

    public sealed record AddRoom(string Name) : ICommand<AddRoom>, IAsyncValidatableObject
    {
        public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) => [];

        public async IAsyncEnumerable<ValidationResult> ValidateAsync(
            ValidationContext validationContext, [EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            await Task.Yield();
            if (validationContext.GetRequiredService<TakenNames>().Check(Name, nameof(Name)) is { } failure)
                yield return failure;
        }
    }

    public sealed record AddTag([Free] string Name) : ICommand<AddTag>;

    [JsonNamingPolicy(JsonKnownNamingPolicy.SnakeCaseLower)]
    public sealed record ShareAlbum(
        int Id, bool IsPublic = true, [property: JsonNamingPolicy(JsonKnownNamingPolicy.KebabCaseUpper)] string? CoverText = null)
        : ICommand<ShareAlbum>;

    public sealed record EditNote(int Id, string Text) : ICommand<EditNote>
    {
        public bool IsPinned { get; init; }

        public bool WasPinned => IsPinned;
    }

    public sealed record SetCount(int Id, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int Count)
        : ICommand<SetCount>;

    [JsonNamingPolicy(JsonKnownNamingPolicy.SnakeCaseLower)]
    public sealed record Ship(
        [MaxLength(2)] string? FullName = null, IReadOnlyList<Label>? AllLabels = null, Content? Content = null, bool IsEmpty = false)
        : ICommand<Ship>, IValidatableObject
    {
        public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) => IsEmpty ? [new("Nothing to ship.")] : [];
    }

    public sealed record Label([property: JsonPropertyName("zip")][MaxLength(2)] string PostalCode);

    public union Content(Label, int);

    public closed record Shape;

    public sealed record Circle(int Radius) : Shape;

    public sealed record Square(int Side) : Shape;

    public sealed record Draw(Shape Shape) : ICommand<Draw>;

    public union Size(int, bool);

    public sealed record Resize(Size Size, Size? Other = null, IReadOnlyList<Size>? More = null) : ICommand<Resize>;

    public sealed record ResizeItem(int Id, Size Size, string? Note = null) : ICommand<ResizeItem>;

    public sealed record Card(string Number);

    public sealed record Transfer(string Account);

    public union Payment(Card, Transfer);

    public sealed record FindPayment(bool IsCard) : IQuery<Payment>
    {
        public Payment Choose() => IsCard ? new Card("4111") : new Transfer("DE89");
    }

    internal sealed class FindPaymentHandler : IRequestHandler<FindPayment, Payment>
    {
        public ValueTask<CatgaResult<Payment>> HandleAsync(FindPayment request, CancellationToken cancellationToken) => new(request.Choose());
    }

    internal abstract class Echo<TRequest> : IRequestHandler<TRequest, TRequest>
        where TRequest : IRequest<TRequest>
    {
        public ValueTask<CatgaResult<TRequest>> HandleAsync(TRequest request, CancellationToken cancellationToken) => new(request);
    }

    [Validated]
    internal sealed class AddUserHandler : Echo<AddUser>;

    [Validated]
    internal sealed class AddTeamHandler : Echo<AddTeam>;

    [Validated]
    internal sealed class AddRoomHandler : Echo<AddRoom>;

    [Validated]
    internal sealed class AddTagHandler : Echo<AddTag>;

    [Validated]
    internal sealed class ShareAlbumHandler : Echo<ShareAlbum>;

    [Validated]
    internal sealed class EditNoteHandler : Echo<EditNote>;

    internal sealed class SetCountHandler : Echo<SetCount>;

    [Validated]
    internal sealed class ShipHandler : Echo<Ship>;

    [Validated]
    internal sealed class DrawHandler : Echo<Draw>;

    [Validated]
    internal sealed class ResizeHandler : Echo<Resize>;

    [Validated]
    internal sealed class ResizeItemHandler : Echo<ResizeItem>;
}
