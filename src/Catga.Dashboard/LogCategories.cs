// Applications filter logs by category, so these empty types keep the released names of renamed classes.
namespace Catga.Dashboard { internal sealed class ChangePolicy; }
