namespace Catga.RabbitMQ.Tests.Interop;

/// <summary>Selects the order numbers for which the handlers of both services fail.</summary>
internal static class FailingOrderNumbers
{
    internal static bool AlwaysFails(int orderId) => orderId % 100 == 13;

    internal static bool FailsOnce(int orderId) => orderId % 10 == 5;
}
