namespace Catga.RabbitMQ.Tests.Broker;

/// <summary>
/// With MassTransit's format, an exchange has the name of a type. Tests that use it run one after the other, or they
/// would receive each other's messages.
/// </summary>
[CollectionDefinition(nameof(SharedExchangeCollection))]
public sealed class SharedExchangeCollection
{
    /// <summary>Fails in a test that could run at the same time as these tests.</summary>
    internal static void Require() => Assert.True(
        TestContext.Current.TestCollection?.TestCollectionDisplayName == nameof(SharedExchangeCollection),
        $"A test with MassTransit's format needs [Collection(nameof({nameof(SharedExchangeCollection)}))].");
}
