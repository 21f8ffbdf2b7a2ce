// Applications filter logs by category, so these empty types keep the released names of renamed classes.
namespace Catga.Cluster.Control { internal sealed class KeyChanges; }
namespace Catga.Cluster.Forwarding.Custom { internal sealed class ForwardingProtocol; }
namespace Catga.Cluster.Forwarding.Sending { internal sealed class RefusedCertificates; }
namespace Catga.Cluster.Forwarding.Values { internal sealed class ReleaseCheck; }
namespace Catga.Cluster.Forwarding.Values { internal sealed class ValueCheck; }
namespace Catga.Cluster.Leadership { internal sealed class ThreadPoolWatch; }
namespace Catga.Cluster.Listening { internal sealed class CertificateExpiry; }
namespace Catga.Cluster.Locks { internal sealed class EarlyStart; }
namespace Catga.Cluster.Locks { internal sealed class LockKeeper; }
