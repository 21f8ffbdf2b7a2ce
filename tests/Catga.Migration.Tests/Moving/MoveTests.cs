using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;

namespace Catga.Migration.Tests.Moving;

/// <summary>Each program in <c>Samples</c> writes down what happens. It must write the same after its move.</summary>
public sealed partial class MoveTests
{
    [Theory]
    [InlineData("Handlers")]
    [InlineData("Pipeline")]
    [InlineData("Moments")]
    [InlineData("Mocks")]
    [InlineData("OwnNames")]
    public async Task A_moved_program_behaves_as_before_and_keeps_its_comments(string name)
    {
        Application before = Application.Read("Catga.Migration.Tests/Samples", $"{name}*.cs");

        Application after = await before.MoveAsync();

        string[] expected = await RunAsync(await before.LoadAsync(isMoved: false));
        Assert.NotEmpty(expected);
        Assert.Equal(expected, await RunAsync(await after.LoadAsync(isMoved: true)));
        Assert.Empty(CommentsOf(await before.ReadTextAsync()).Except(CommentsOf(await after.ReadTextAsync()), StringComparer.Ordinal));
        Assert.Empty(await after.AnalyzeAsync());
        Assert.Equal(await after.ReadTextAsync(), await (await after.MoveAsync()).ReadTextAsync());
    }

    [Theory]
    [InlineData("\n", "    ")]
    [InlineData("\r\n", "\t")]
    public async Task The_fix_for_one_file_writes_its_line_ends_and_its_indentation(string newLine, string indent)
    {
        const string Before =
            """
            // A header.
            using MediatR;
            using Microsoft.Extensions.Logging;

            public record Close(int Id) : IRequest;

            /// <summary>Closes.</summary>
            public class CloseHandler(ILogger logger) : IRequestHandler<Close>
            {
                public async Task Handle(Close request, CancellationToken cancellationToken)
                {
                    if (request.Id == 0) return;   // nothing to do
                    logger.LogInformation( "Closed" );
                    await Task.Yield(); // the last line
                }
            }
            """;
        const string After =
            """
            // A header.
            using Catga;
            using Microsoft.Extensions.DependencyInjection;
            using Microsoft.Extensions.Logging;

            public record Close(int Id) : IRequest;

            /// <summary>Closes.</summary>
            [Lifetime(ServiceLifetime.Transient)]
            public class CloseHandler(ILogger logger) : IRequestHandler<Close>
            {
                public async ValueTask<CatgaResult<Unit>> HandleAsync(Close request, CancellationToken cancellationToken)
                {
                    if (request.Id == 0) return Unit.Value;   // nothing to do
                    logger.LogInformation( "Closed" );
                    await Task.Yield(); // the last line
                    return Unit.Value;
                }
            }
            """;
        const string Other = "\npublic record Other : MediatR.INotification;";

        Application moved = await Application.Of(Save(Before), Other).MoveFirstFileAsync();

        Assert.Equal(Save(After) + Other, await moved.ReadTextAsync());

        string Save(string text) => text.ReplaceLineEndings(newLine).Replace("    ", indent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("class Use(ISender sender) { Task Go(object it) => sender.Send(it); }", "Cast the request")]
    [InlineData("class Use(ISender sender) { Task Go(dynamic it) => sender.Send(it); }", "not dynamic")]
    [InlineData("abstract class Fake : IPublisher { public abstract Task Publish(object it, CancellationToken t); "
        + "public abstract Task Publish<T>(T it, CancellationToken t) where T : INotification; }", "Implement the methods")]
    [InlineData("class Any<T> : INotificationHandler<T> where T : INotification "
        + "{ public Task Handle(T it, CancellationToken t) => Task.CompletedTask; }", "generic handler")]
    [InlineData("class Oops : MediatR.Pipeline.IRequestExceptionAction<int, Exception> "
        + "{ public Task Execute(int it, Exception e, CancellationToken t) => Task.CompletedTask; }", "catches the exception")]
    [InlineData("class Use { void Go(IServiceCollection all, bool on) => all.AddMediatR(c => "
        + "{ if (on) c.AddOpenBehavior(typeof(List<>)); }); }", "no counterpart")]
    [InlineData("class Use { void Go(IServiceCollection all) => all.AddMediatR(c => "
        + "c.RegisterServicesFromAssemblies(AppDomain.CurrentDomain.GetAssemblies())); }", "projects that this one references")]
    [InlineData("class Use { void Go(IServiceCollection all) => all.AddScoped(typeof(IRequestHandler<,>), typeof(List<>)); }", "container")]
    [InlineData("record Ask : IRequest<int>; class Use { void Go(Moq.Mock<ISender> it) => "
        + "it.Verify(sender => sender.Send(new Ask(), default)); }", "without an answer")]
    [InlineData("abstract record Left : INotification; record DriverLeft : Left; class Any : INotificationHandler<Left> "
        + "{ public Task Handle(Left it, CancellationToken t) => Task.CompletedTask; }", "such as DriverLeft")]
    [InlineData("abstract class Guard<TIn, T> : IPipelineBehavior<TIn, T[]> where TIn : notnull { public abstract Task<T[]> "
        + "Handle(TIn it, RequestHandlerDelegate<T[]> next, CancellationToken t); } class Use { void Go(IServiceCollection all) "
        + "=> all.AddTransient(typeof(IPipelineBehavior<,>), typeof(Guard<,>)); }", "can have skipped")]
    [InlineData("class Use { void Go(IServiceCollection all, bool on) { if (on) AddMail(all); } void AddMail(IServiceCollection all) "
        + "=> all.AddMediatR(c => c.RegisterServicesFromAssemblyContaining<Use>()); }", "whatever this condition says")]
    [InlineData("record Problem : INotification; class Use(INotificationHandler<Problem> problems);", "under its class")]
    [InlineData("record Ask : IRequest; class Use { object Go(IServiceProvider all) "
        + "=> all.GetRequiredService<IRequestHandler<Ask>>(); }", "under its class")]
    [InlineData("record Done : INotification; class Old : NotificationHandler<Done> "
        + "{ protected override void Handle(Done it) { } }", "no base class")]
    public async Task What_is_not_safe_is_reported_at_its_line_once(string line, string advice)
    {
        Application before = Application.Of($"using MediatR;\nusing Microsoft.Extensions.DependencyInjection;\n{line}\n");

        Diagnostic reported = Assert.Single(await before.AnalyzeAsync("CATGA202"));
        Application after = await before.MoveAsync();

        Assert.Contains(advice, reported.GetMessage(formatProvider: null), StringComparison.Ordinal);
        Assert.Equal(2, reported.Location.GetLineSpan().StartLinePosition.Line);
        string text = await after.ReadTextAsync();
        Assert.Contains($"\n#warning CATGA202: {reported.GetMessage(formatProvider: null)} See https://", text, StringComparison.Ordinal);
        Assert.Equal(text, await (await after.MoveAsync()).ReadTextAsync());
    }

    private static async Task<string[]> RunAsync(Assembly program)
    {
        List<string> journal = [];
        await (Task)program.GetTypes().Single(type => type.Name == "Program").GetMethod("RunAsync")!.Invoke(obj: null, [journal])!;
        return [.. journal];
    }

    private static IEnumerable<string> CommentsOf(string text) => Comment().Matches(text).Select(match => match.Value);

    [GeneratedRegex(@"(?<!/)// [^\r\n]*", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Comment();
}
