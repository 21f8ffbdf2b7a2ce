namespace Catga.EntityFrameworkCore.Tables;

/// <summary>The kinds of rows in CatgaFences, by name or prefix.</summary>
/// <remarks>docs/reference/stored-formats.md describes their contents.</remarks>
internal static class FenceName
{
    internal const string Leader = "leader";
    internal const string Outbox = "outbox";
    internal const string Jobs = "jobs";
    internal const string TableOwner = "service";
    internal const string ServiceName = "service/";
    internal const string Receiver = "receiver/";
    internal const string Process = "process/";
    internal const string Application = "application/";
    internal const string OwnedKey = "task/";
    internal const string Handler = "handler/";
    internal const string KeyLock = "catga/key/";
    internal const string Lock = "catga/lock/";
    internal const string Bus = "bus/";
    internal const string Probe = "probe/";
}
