namespace Catga.RabbitMQ.Tests.Interop;

/// <summary>The numbers of orders with which both services have trouble.</summary>
internal static class OrderNumbers
{
    internal static bool AlwaysFails(int orderId) => orderId % 100 == 13;

    internal static bool FailsOnce(int orderId) => orderId % 10 == 5;
}
