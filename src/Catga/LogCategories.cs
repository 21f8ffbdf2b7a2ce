// Applications filter logs by category, so these empty types keep the released names of renamed classes.
namespace Catga.Delivering { internal sealed class EventDeliveries; }
namespace Catga.Delivering { internal sealed class HandlerRecords; }
namespace Catga.Delivering { internal sealed class InProcessMessageBus; }
namespace Catga.Delivering { internal sealed class MessageReceiver; }
namespace Catga.Starting { internal sealed class Pitfalls; }
namespace Catga.Starting { internal sealed class StartCheck; }
