// Applications filter logs by category, so these empty types keep the released names of renamed classes.
namespace Catga.Jobs.Operating { internal sealed class EarlyJobs; }
namespace Catga.Jobs.Operating { internal sealed class HandlerRegistration; }
namespace Catga.Jobs.Operating { internal sealed class NewRuns; }
namespace Catga.Jobs.Queues { internal sealed class QueueKeeper; }
namespace Catga.Jobs.Queues { internal sealed class QueueSource; }
namespace Catga.Jobs.Running { internal sealed class DeclaredJobs; }
namespace Catga.Jobs.Running { internal sealed class DueRuns; }
namespace Catga.Jobs.Running { internal sealed class JobAttempt; }
namespace Catga.Jobs.Running { internal sealed class JobService; }
namespace Catga.Jobs.Running { internal sealed class JobTask; }
namespace Catga.Jobs.Running { internal sealed class JobWriter; }
namespace Catga.Jobs.Running { internal sealed class Scheduler; }
namespace Catga.Jobs.Running { internal sealed class StoredCommands; }
namespace Catga.Jobs.Running { internal sealed class StoredResults; }
