using System.ComponentModel.DataAnnotations;
using System.IO.Pipelines;
using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.AspNetCore;
using Catga.FluentValidation;
using Catga.Jobs;
using Catga.Messaging;
using Catga.Service.Tests.Shop;
using FluentValidation;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;

namespace Catga.Service.Tests.OneCall;

public sealed class BackgroundEndpointValidationTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("""{"title":"tea","copies":0}""")]
    [InlineData("""{"title":"","copies":1}""")]
    [InlineData("""{"title":"secret","copies":1}""")]
    [InlineData("""{"title":"taken","copies":1}""")]
    public async Task An_invalid_command_gets_the_response_of_MapPost_and_is_not_enqueued(string json)
    {
        await using TestService web = await CreatePrinter().StartAsync();

        (Reply now, Reply later) = (await web.PostAsync("/now", json), await web.PostAsync("/later", json));

        Assert.Equal((HttpStatusCode.BadRequest, HttpStatusCode.BadRequest), (now.Status, later.Status));
        Assert.Equal(WithoutTrace(now), WithoutTrace(later));
        Assert.Empty((await web.Services.Get<IJobScheduler>().FindRunsAsync(new(), TestToken)).GetValueOrThrow());

        static string WithoutTrace(Reply reply) => string.Join(',', reply.Json.EnumerateObject().Where(member => member.Name is not "traceId"));
    }

    [Fact]
    public async Task A_retry_gets_the_same_location_although_a_rule_rejects_the_command_by_now()
    {
        const string Json = """{"title":"first","copies":1}""";
        await using TestService web = await CreatePrinter().StartAsync();
        Reply first = await web.PostAsync("/later", Json, key: "a");
        await web.WaitForEndAsync(first);

        (Reply retry, Reply other) = (await web.PostAsync("/later", Json, key: "a"), await web.PostAsync("/later", Json, key: "b"));

        Assert.Equal((HttpStatusCode.Accepted, first.Location), (retry.Status, retry.Location));
        Assert.Equal(HttpStatusCode.BadRequest, other.Status);
        Assert.Equal(["audit", "handler"], web.CallLog, StringComparer.Ordinal);
    }

    [Fact]
    public async Task The_validation_runs_neither_the_handler_nor_other_behaviors()
    {
        await using TestService web = await CreatePrinter().StartAsync();

        JsonElement status = await web.WaitForEndAsync(await web.PostAsync("/later", """{"title":"tea","copies":1}"""));

        Assert.Equal("succeeded", status.Text("state"));
        Assert.Equal(["audit", "handler"], web.CallLog, StringComparer.Ordinal);
    }

    [Fact]
    public async Task A_member_that_would_make_every_request_fail_is_rejected_at_startup()
    {
        await RefuseAsync<IFormFile>("Save the upload");
        await RefuseAsync<IFormFileCollection>("Save the upload");
        await RefuseAsync<IFormCollection>("Save the upload");
        await RefuseAsync<Stream>("Save the upload");
        await RefuseAsync<PipeReader>("Save the upload");
        await RefuseAsync<HttpContext>("Remove the member");
        await RefuseAsync<HttpRequest>("Remove the member");
        await RefuseAsync<HttpResponse>("Remove the member");
        await RefuseAsync<CancellationToken>("Remove the member");
    }

    [Fact]
    public async Task A_member_that_can_be_empty_causes_a_warning_and_requests_without_it_still_work()
    {
        await WarnAsync<OptionalFile>();
        await WarnAsync<Required<IFormFile[]>>();
        await WarnAsync<NestedFile>();
    }

    [Fact]
    public async Task A_file_that_is_not_stored_with_its_command_stops_startup()
    {
        await using TestService web = Create<IgnoredFile>();

        Assert.Contains("CATGA7118", await web.FailToStartAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_service_in_a_command_causes_a_warning()
    {
        await using TestService web = await Create<WithService>().StartAsync();

        Assert.Equal(1, web.CountWarnings("CATGA7510"));
    }

    [Fact]
    public async Task A_file_that_the_application_removes_before_the_command_is_stored_still_works()
    {
        await using TestService web = await Create<Required<IFormFile>>(static (command, _) => command with { Value = null! }).StartAsync();
        using MultipartFormDataContent form = CreateForm(hasFile: true);

        Assert.Equal("succeeded", (await web.WaitForEndAsync(await web.PostAsync("/later", form))).Text("state"));
    }

    [Fact]
    public async Task A_file_with_a_converter_is_stored()
    {
        await using TestService web = await Create<Required<IFormFile>>(register: static services =>
            services.Configure<MessageSerializerOptions>(static options => options.Json.Converters.Add(new FileNameConverter()))).StartAsync();
        using MultipartFormDataContent form = CreateForm(hasFile: true);

        Assert.Equal("succeeded", (await web.WaitForEndAsync(await web.PostAsync("/later", form))).Text("state"));
        Assert.Equal(0, web.CountWarnings("CATGA7510"));
    }

    // With a prepare function, the startup error is only a warning, which lets the test show that the endpoint cannot work.
    private async Task RefuseAsync<TValue>(string remedy)
        where TValue : notnull
    {
        await using TestService refused = Create<Required<TValue>>();
        await using TestService prepared = await Create<Required<TValue>>(static (command, _) => command).StartAsync();
        using MultipartFormDataContent form = CreateForm(hasFile: true);

        Assert.Equal(HttpStatusCode.InternalServerError, (await prepared.PostAsync("/later", form)).Status);
        Assert.Contains($"so every request would fail. {remedy}", await refused.FailToStartAsync(), StringComparison.Ordinal);
        Assert.Equal(1, prepared.CountWarnings("CATGA7510"));
    }

    private async Task WarnAsync<TCommand>()
        where TCommand : ICommand<string>
    {
        await using TestService web = await Create<TCommand>().StartAsync();
        using MultipartFormDataContent form = CreateForm(hasFile: false);

        Assert.Equal("succeeded", (await web.WaitForEndAsync(await web.PostAsync("/later", form))).Text("state"));
        Assert.Equal(1, web.CountWarnings("CATGA7510"));
    }

    private static MultipartFormDataContent CreateForm(bool hasFile) => hasFile
        ? new() { { new ByteArrayContent([1]), "value", "tea.png" } }
        : new() { { new StringContent("tea"), "title" } };

    private TestService Create<TCommand>(Func<TCommand, HttpContext, TCommand>? prepare = null, Action<IServiceCollection>? register = null)
        where TCommand : ICommand<string> => BackgroundEndpointTestApplication.Create(
        databases.Create(),
        services =>
        {
            services.AddRequestHandler<TCommand, string, CallLoggingHandler<TCommand>>();
            register?.Invoke(services);
        },
        app => app.MapBackground("/later", prepare).DisableAntiforgery());

    private TestService CreatePrinter() => BackgroundEndpointTestApplication.Create(
        databases.Create(),
        static services => services.AddRequestHandler<Print, string, CallLoggingHandler<Print>>()
            .AddScoped<IValidator<Print>>(static _ => new InlineValidator<Print> { rules => rules.RuleFor(print => print.Title).NotEmpty() })
            .AddPipelineBehavior<Print, string, FluentValidationBehavior<Print, string>>(BehaviorOrder.Validation)
            .AddPipelineBehavior<Print, string, OwnValidation>(BehaviorOrder.Validation)
            .AddPipelineBehavior<Print, string, Audit>(BehaviorOrder.Default),
        static app =>
        {
            app.MapPost<Print>("/now");
            app.MapBackground<Print>("/later");
        });

    internal sealed record Print(string Title, [Range(1, 9)] int Copies) : ICommand<string>, IValidatableObject
    {
        public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
            (Title == "taken" && validationContext.GetService<ISender>() is not null)
            || (Title == "first" && validationContext.GetRequiredService<CallLog>().Contains("handler"))
                ? [new("The title is taken.", [nameof(Title)])]
                : [];
    }

    internal sealed record Required<TValue>(TValue Value) : ICommand<string>
        where TValue : notnull;

    internal sealed record OptionalFile(string Title, IFormFile? Value) : ICommand<string>;

    internal sealed record IgnoredFile(string Title, [property: JsonIgnore] IFormFile? Value) : ICommand<string>;

    internal sealed record NestedFile([FromForm] Attachment Attachment) : ICommand<string>;

    internal sealed record WithService([FromServices] TimeProvider Clock) : ICommand<string>;

    internal sealed class Attachment
    {
        public string? Title { get; set; }

        public IFormFile? Value { get; set; }
    }

    [Background(KeepsResult = true)]
    internal sealed class CallLoggingHandler<TCommand>(CallLog callLog) : IRequestHandler<TCommand, string>
        where TCommand : ICommand<string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(TCommand request, CancellationToken cancellationToken)
        {
            callLog.Enqueue("handler");
            return new("done");
        }
    }

    internal sealed class OwnValidation : IPipelineBehavior<Print, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync<TNext>(Print request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<Print, string> =>
            request.Title is "secret" ? new(CatgaError.Invalid("The title is secret.")) : next.InvokeAsync(request, cancellationToken);
    }

    internal sealed class Audit(CallLog callLog) : IPipelineBehavior<Print, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync<TNext>(Print request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<Print, string>
        {
            callLog.Enqueue("audit");
            return next.InvokeAsync(request, cancellationToken);
        }
    }

    private sealed class FileNameConverter : JsonConverter<IFormFile>
    {
        public override IFormFile Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new FormFile(Stream.Null, 0, 0, "value", reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, IFormFile value, JsonSerializerOptions options) => writer.WriteStringValue(value.FileName);
    }
}
