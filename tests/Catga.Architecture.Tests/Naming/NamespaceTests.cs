using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Naming;

public sealed class NamespaceTests
{
    [Fact]
    public void Every_namespace_matches_the_project_and_the_folder() =>
        RuleAssert.Holds(NamespaceRule.Check(RepositoryFiles.Code));

    [Theory]
    [InlineData("src/Catga/Unit.cs", "namespace Catga;")]
    [InlineData("src/Catga/Outbox/Relaying/Relay.cs", "namespace Catga.Outbox;")]
    [InlineData("src/Catga.Raft/Log/Entries/Entry.cs", "namespace Catga.Raft.Log.Entries;")]
    [InlineData("src/Catga.Cluster/DependencyInjection/Registrations.cs", "namespace Catga.Cluster;")]
    [InlineData("src/Catga.Cluster/DependencyInjection/Registrations.cs", "namespace Catga.Cluster.DependencyInjection;")]
    [InlineData("src/Catga.OpenTelemetry/TracingExtensions.cs", "namespace OpenTelemetry.Trace;")]
    [InlineData("tests/Fixtures/ShopLibrary/Orders/PlaceOrder.cs", "namespace ShopLibrary.Orders;")]
    [InlineData("tests/Catga.Tests/Handlers/Confusing.cs", "namespace Mediator.Unsafe { }")]
    [InlineData("examples/OrderSystem/Program.cs", "return 0;")]
    public void Correct_namespaces_are_not_reported(string path, string code) =>
        RuleAssert.Holds(NamespaceRule.Check([new SourceFile(path, code)]));

    [Theory]
    [InlineData("src/Catga/Outbox/Relay.cs", "namespace Catga.Inbox { }")]
    [InlineData("src/Catga/Relay.cs", "namespace Catga.Outbox;")]
    [InlineData("src/Catga/Relay.cs", "namespace OpenTelemetry.Trace;")]
    [InlineData("tests/Catga.Tests/Handlers/HandlerTests.cs", "namespace Catga.Tests;")]
    [InlineData("src/Catga/DependencyInjection/Registrations.cs", "namespace Microsoft.Extensions.DependencyInjection;")]
    public void Wrong_namespaces_are_reported(string path, string code) =>
        RuleAssert.IsBrokenAt(NamespaceRule.Check([new SourceFile(path, code)]), path + ":1");
}
