// Applications filter logs by category, so these empty types keep the released names of renamed classes.
namespace Catga.AspNetCore.Binding { internal sealed class AmbiguousValues; }
namespace Catga.AspNetCore { internal sealed class CommandIdentity; }
namespace Catga.AspNetCore.Protection { internal sealed class AttributeSelection; }
