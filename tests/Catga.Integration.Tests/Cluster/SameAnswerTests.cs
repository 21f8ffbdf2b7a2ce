using System.Text.RegularExpressions;
using Catga.AspNetCore;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Integration.Tests.Applications.Users;
using FluentValidation;
using FluentValidation.Results;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.Data.SqlClient;
using Npgsql;
using Annotations = System.ComponentModel.DataAnnotations;

namespace Catga.Integration.Tests.Cluster;

/// <summary>A client cannot tell from a response whether it has reached the leader or a follower.</summary>
public sealed partial class SameAnswerTests : ApplicationTest
{
    private const int Limit = 2_000_000;

    [GeneratedRegex(",\"traceId\":\"[^\"]*\"")]
    private static partial Regex TraceId { get; }

    [Fact]
    public async Task Each_kind_of_outcome_has_one_status_and_one_body_on_every_node()
    {
        string database = NewPostgres();
        WebApplication leader = await StartNodeAsync(database);
        WebApplication follower = await StartNodeAsync(database, "Cluster:Standby=true");
        Random random = new(144);
        (string Kind, string Text, string Expected)[] cases =
        [
            ("value", Text("aé中\"<\n"), "200"),
            ("value", new string('中', 200_000), "200"),
            ("value", new string('<', 1_100_000), "200"),
            ("value", new string('中', Limit / 3), "413"),
            ("error", Text("abc"), "404"),
            ("own exception", Text("aé中"), "404"),
            ("unauthorized", Text("abc"), "403"),
            ("conflict", Text("abc"), "409"),
            ("GetValueOrThrow", Text("abc"), "404"),
            ("argument", Text("abc"), "400"),
            ("validation", Text("abc"), "422"),
            ("annotation", Text("abc"), "400"),
            ("SQL Server", Text("abc"), "409"),
            ("unconvertible", "secret", "500"),
            ("several", Text("abc"), "502"),
            ("canceled", Text("abc"), "504"),
            ("nested", Text("abc"), "418"),
            ("unmapped", "secret", "500"),
            ("database down", Text("abc"), "503"),
        ];
        random.Shuffle(cases);

        using Cases all = new();
        foreach ((string kind, string text, string expected) in cases)
        {
            await all.RunAsync($"{kind} with {text.Length} characters", async () =>
            {
                string answer = await AskAsync(leader, new(kind, text));

                // If the application's own conversion fails, only the status can be the same.
                Assert.StartsWith(kind == "unconvertible" ? expected : answer, await AskAsync(follower, new(kind, text)));
                Assert.StartsWith(expected, answer);
                Assert.DoesNotContain("secret", answer);
            });
        }

        string Text(string letters) => random.GetString(letters, random.Next(1, 40));
    }

    private static async Task<string> AskAsync(WebApplication node, Produce command)
    {
        using HttpClient client = ClientOf(node);
        using HttpResponseMessage response = await client.PostAsJsonAsync("/produce", command);
        return $"{(int)response.StatusCode} {response.Headers.RetryAfter} {TraceId.Replace(await response.Content.ReadAsStringAsync(), "")}";
    }

    private static async Task<WebApplication> StartNodeAsync(string database, params string[] settings)
    {
        WebApplicationBuilder builder = CreateNodeBuilder(["Cluster:Lease=00:01:00", $"Cluster:Forwarding:MaxRequestBytes={Limit}", .. settings]);
        builder.Services.AddExceptionHandler<StatusMapper>()
            .AddForwardedException<FormatException, string>(_ => throw new NotSupportedException(), text => new(text));
        WebApplication app = builder.WithDatabase(database).Build();
        app.MapPost<Produce>("/produce");
        await StartAsync<Office>(app);
        await UntilAsync("a leader is known", () => app.Services.GetRequiredService<IClusterCoordinator>().LeaderEndpoint is not null);
        return app;
    }

    internal sealed record Produce(string Kind, string Text) : ICommand<string>;

    internal sealed class MissingException(Type entity, object key, string text) : Exception($"{entity.Name} {key} is missing: {text}")
    {
        public Type Entity { get; } = entity;

        public object Key { get; } = key;
    }

    [ForwardToLeader]
    internal sealed class ProduceHandler(Office office) : IRequestHandler<Produce, string>
    {
        public async ValueTask<CatgaResult<string>> HandleAsync(Produce request, CancellationToken cancellationToken)
        {
            (string kind, string text) = request;
            if (kind == "conflict")
            {
                office.Update(new Purchase(Guid.NewGuid(), text));
                await office.SaveChangesAsync(cancellationToken);
            }

            if (kind == "database down")
                await office.Database.ExecuteSqlAsync($"SELECT pg_terminate_backend(pg_backend_pid())", cancellationToken);

            CatgaResult<string> missing = CatgaError.NotFound(text);
            return kind switch
            {
                "value" => text,
                "error" => missing,
                "GetValueOrThrow" => missing.GetValueOrThrow(),
                "own exception" => throw new MissingException(typeof(Purchase), text.Length, text),
                "unauthorized" => throw new UnauthorizedAccessException(text),
                "argument" => throw new ArgumentOutOfRangeException(nameof(request), text.Length, text),
                "validation" => throw new ValidationException([new ValidationFailure("Text", text)]),
                "annotation" => throw new Annotations.ValidationException(new Annotations.ValidationResult(text, ["Text"]), null, text),
                "SQL Server" => throw new DbUpdateException(text, await FailToConnectAsync()),
                "unconvertible" => throw new FormatException(text),
                "several" => throw new AggregateException(new IOException(text), new PostgresException(text, "ERROR", "ERROR", "23505")),
                "canceled" => throw new TaskCanceledException(text, new TimeoutException(text)),
                "nested" => throw Enumerable.Range(0, 20).Aggregate(new ArithmeticException(text), static (cause, level) =>
                    new($"Level {level}", cause) { HelpLink = "help", Data = { ["Level"] = level } }),
                _ => throw new InvalidOperationException(text),
            };
        }

        // Only the driver can create its exception. It rejects this address without using the network.
        private static async Task<SqlException> FailToConnectAsync()
        {
            await using SqlConnection connection = new("Server=tcp:127.0.0.1,-1;Connect Timeout=1;ConnectRetryCount=0");
            return await Assert.ThrowsAsync<SqlException>(connection.OpenAsync);
        }
    }

    internal sealed class StatusMapper : IExceptionHandler
    {
        public async ValueTask<bool> TryHandleAsync(HttpContext httpContext, Exception exception, CancellationToken cancellationToken)
        {
            (int status, string? values) = exception switch
            {
                MissingException { Key: int key } missing => (404, $"{missing.Entity} {key}"),
                UnauthorizedAccessException => (403, ""),
                DbUpdateConcurrencyException => (409, ""),
                ArgumentOutOfRangeException range => (400, $"{range.ParamName} {range.ActualValue}"),
                ValidationException invalid => (422, string.Concat(invalid.Errors.Select(each => $"{each.PropertyName} {each.ErrorMessage}"))),
                Annotations.ValidationException invalid => (400, string.Concat(invalid.ValidationResult.MemberNames)),
                DbUpdateException { InnerException: SqlException { Errors.Count: > 0 } cause } => (409, $"{cause.Number} {cause.Class}"),
                AggregateException { InnerExceptions: [IOException, PostgresException cause] } => (502, cause.SqlState),
                TaskCanceledException { InnerException: TimeoutException cause } => (504, cause.Message),
                ArithmeticException => (418, $"{exception.GetBaseException().Message} {exception.Source} {exception.HelpLink} {exception.Data.Count}"),
                _ => (0, null),
            };
            if (values is null)
                return false;

            httpContext.Response.StatusCode = status;
            await httpContext.Response.WriteAsync($"{exception.Message} {values}", cancellationToken);
            return true;
        }
    }
}
