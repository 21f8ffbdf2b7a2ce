using Catga.Raft.Hosting.Format;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Storage.Files;

namespace Catga.Raft.Hosting.Storage;

/// <summary>The file with the identity of the node. It is always replaced as a whole.</summary>
internal static class IdentityFile
{
    public const string Name = "identity";
    public const string TemporaryName = "identity.tmp";

    private static ReadOnlySpan<byte> Type => "CATGAWHO"u8;

    public static void Write(IFileSystem files, StoredIdentity identity)
    {
        ByteWriter fields = new();
        fields.Member(identity.Self);
        fields.Number(identity.BornAt);
        fields.Flag(identity.Founding is not null);
        if (identity.Founding is { } founding)
            fields.Founding(founding);

        if (files.List().Contains(TemporaryName))
            files.Delete(TemporaryName);
        using (IFile file = files.Create(TemporaryName))
        {
            file.Write(0, FileHeader.Encode(Type, fields));
            file.Sync(DiskSyncReason.Identity);
        }

        files.Rename(TemporaryName, Name);
        files.SyncNames(DiskSyncReason.IdentityName);
    }

    public static StoredIdentity Read(IFileSystem files)
    {
        using IFile file = files.Open(Name);
        try
        {
            ByteReader fields = FileHeader.Read(file, Type, "node's identity", out _);
            return new StoredIdentity(fields.Member(), fields.Unsigned(), fields.Flag() ? fields.Founding() : null);
        }
        catch (InvalidDataException exception)
        {
            throw new NodeStorageException(exception.Message, Name, 0);
        }
    }
}

/// <summary>
/// Identifies the node and incarnation that the state in a folder belongs to. The incarnation was created at
/// <c>BornAt</c>, in microseconds since 1970. The founding is null before the node has a cluster.
/// </summary>
internal sealed record StoredIdentity(MemberId Self, long BornAt, Founding? Founding);
