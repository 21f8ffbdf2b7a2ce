namespace Catga.Cluster.Tests.Analyzers;

/// <summary>Checks forwarded handlers that rely on values which only a local command has.</summary>
public sealed class ForwardingValueLossAnalyzerTests
{
    private const string Values = "public Dictionary<string, object> Values { get; init; } = [];";

    [Theory]
    [InlineData("internal int Ribbons { get; init; }", "return new(request.Ribbons);", "'Wrap.Ribbons' has its default")]
    [InlineData("internal int Ribbons;", "return new(request.Ribbons + request.Ribbons);", "'Wrap.Ribbons' has its default")]
    [InlineData(Values, """return new(request.Values["gift"] is true ? 1 : 0);""", "'Wrap.Values' is a JsonElement")]
    [InlineData(Values, """return new((int)request.Values["count"]);""", "'Wrap.Values' is a JsonElement")]
    [InlineData(Values, """return new(request.Values.TryGetValue("n", out object? n) && n is int i ? i : 0);""", "JsonElement")]
    [InlineData(Values, "foreach (var each in request.Values) { if (each.Value is string) return new(1); } return new(0);", "JsonElement")]
    [InlineData("public object? Tag { get; init; }", "return new(request.Tag switch { int n => n, _ => 0 });", "'Wrap.Tag'")]
    public async Task A_value_that_is_lost_in_forwarding_is_reported(string member, string body, string expected)
    {
        string said = Assert.Single(await SayAboutAsync(member, body));

        Assert.StartsWith("CATGA105: When a follower forwards the command, ", said);
        Assert.Contains(expected, said);
    }

    [Theory]
    [InlineData("internal int Ribbons { get; init; }", "return new(1);")]
    [InlineData("[JsonInclude] internal int Ribbons { get; init; }", "return new(request.Ribbons);")]
    [InlineData("[JsonIgnore] internal int Ribbons { get; set; }", "return new(request.Ribbons);")]
    [InlineData("internal int Ribbons => Id * 2;", "return new(request.Ribbons);")]
    [InlineData("internal int Ribbons { get; } = Id * 2;", "return new(request.Ribbons);")]
    [InlineData("internal int Ribbons { get; init; } = Id * 2;", "return new(request.Ribbons);")]
    [InlineData("internal int Ribbons { get; set; }", "request.Ribbons = 2; return new(request.Ribbons);")]
    [InlineData("internal int Kept; public int Shown { get => Kept; set => Kept = value; }", "return new(request.Kept);")]
    [InlineData(Values, "return new(request.Values.Count);")]
    [InlineData(Values, """return new(request.Values["gift"] is null or { } ? 1 : 0);""")]
    [InlineData(Values, """return new(request.Values["gift"] is true or JsonElement { ValueKind: JsonValueKind.True } ? 1 : 0);""")]
    [InlineData(Values, "object own = 1; return new((int)own);")]
    public async Task Correct_code_is_not_reported(string member, string body) =>
        Assert.Empty(await SayAboutAsync(member, body));

    [Fact]
    public async Task A_handler_that_is_not_forwarded_is_not_reported() => Assert.Empty(
        await SayAboutAsync("internal int Ribbons { get; init; }", "return new(request.Ribbons);", "[LeaderOnly]"));

    [Theory]
    [InlineData("[ForwardToLeader]", "", "CATGA101 CATGA103 CATGA105")]
    [InlineData("[LeaderOnly]", "", "")]
    [InlineData("", "[ForwardToLeader]", "CATGA102")]
    public async Task A_message_of_the_Mediator_package_gets_the_same_diagnostics(string onMessage, string onHandler, string expected)
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync($$"""
            {{onMessage}}
            public sealed record Wrap(Stream Paper) : Mediator.ICommand<int>
            {
                internal int Ribbons { get; init; }
            }

            {{onHandler}}
            internal sealed class WrapHandler(IHttpContextAccessor http) : Mediator.ICommandHandler<Wrap, int>
            {
                public ValueTask<int> Handle(Wrap command, CancellationToken cancellationToken) => new(command.Ribbons);
            }
            """);

        Assert.Equal(expected, string.Join(' ', said.Select(line => line.Split(':')[0])));
    }

    private static Task<string[]> SayAboutAsync(string member, string body, string attribute = "[ForwardToLeader]") =>
        ClusterAnalyzerRunner.SayAboutAsync($$"""
            using System.Text.Json;
            using System.Text.Json.Serialization;

            public sealed record Wrap(int Id) : ICommand<int>
            {
                {{member}}
            }

            {{attribute}}
            internal sealed class WrapHandler : IRequestHandler<Wrap, int>
            {
                public ValueTask<CatgaResult<int>> HandleAsync(Wrap request, CancellationToken cancellationToken)
                {
                    {{body}}
                }
            }
            """);
}
