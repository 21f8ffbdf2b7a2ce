// Applications filter logs by category, so these empty types keep the released names of renamed classes.
namespace Catga.RabbitMQ.Connecting { internal sealed class BrokerConnection; }
namespace Catga.RabbitMQ.Receiving { internal sealed class MessageHandling; }
namespace Catga.RabbitMQ.Receiving { internal sealed class MessageMoves; }
namespace Catga.RabbitMQ.Receiving { internal sealed class ServiceNaming; }
