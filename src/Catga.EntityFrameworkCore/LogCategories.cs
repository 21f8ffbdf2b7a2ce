// Applications filter logs by category, so these empty types keep the released names of renamed classes.
namespace Catga.EntityFrameworkCore.Contexts { internal sealed class ContextRules; }
namespace Catga.EntityFrameworkCore.Contexts { internal sealed class UnsavedChanges; }
namespace Catga.EntityFrameworkCore.Outboxes { internal sealed class RelayCheck; }
namespace Catga.EntityFrameworkCore.Outboxes { internal sealed class RelayNotifications; }
namespace Catga.EntityFrameworkCore.Starting { internal sealed class DatabaseCheck; }
namespace Catga.EntityFrameworkCore.Tables { internal sealed class ServedDatabase; }
