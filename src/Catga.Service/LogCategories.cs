// Applications filter logs by category, so these empty types keep the released names of renamed classes.
namespace Catga.Service.Web { internal sealed class BadRequestWatch; }
