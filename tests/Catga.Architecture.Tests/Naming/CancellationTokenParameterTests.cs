using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Naming;

public sealed class CancellationTokenParameterTests
{
    [Fact]
    public void Every_cancellation_token_has_its_full_name_and_is_the_last_parameter() =>
        RuleAssert.Holds(CancellationTokenParameterRule.Check(RepositoryFiles.Source));

    [Theory]
    [InlineData("void Send(int order, CancellationToken cancellationToken = default)", true)]
    [InlineData("override Task ExecuteAsync(CancellationToken stoppingToken)", true)]
    [InlineData("void Send(int order, CancellationToken ct)", false)]
    [InlineData("void Send(CancellationToken cancellationToken, int order)", false)]
    public void A_token_with_another_name_or_position_is_reported(string method, bool isRight)
    {
        SourceFile file = new("src/Catga/Sending.cs", $"interface Sending {{ {method}; }}");

        RuleAssert.IsBrokenAt(CancellationTokenParameterRule.Check([file]), isRight ? [] : ["src/Catga/Sending.cs:1"]);
    }
}
