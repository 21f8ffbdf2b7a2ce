using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Catga.Cluster;

namespace Catga.Inbox;

/// <summary>The context headers and the user of a command, which count as a part of its content.</summary>
/// <remarks>
/// Each is a hash that is combined with eight bytes of the content's digest, so a repeat can tell which part differs.
/// A recorded part of zero matches all values, because earlier releases have recorded only the content.
/// </remarks>
/// <param name="Headers">The hash of the headers; null if any recorded headers match.</param>
/// <param name="User">The hash of the user; null outside an HTTP request, where any recorded user matches.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct Requester(ulong? Headers, ulong? User)
{
    /// <summary>The length of the digest's first part, which depends only on the content.</summary>
    internal const int ContentLength = 16;

    private const int UserOffset = ContentLength + sizeof(ulong);

    /// <summary>The user of all anonymous clients, in an application that has users.</summary>
    internal static ulong Anonymous { get; } = Hash("");

    /// <summary>The hash that the headers had before the tenant was declared; null if it is not declared.</summary>
    internal ulong? HeadersWithoutTenant { get; init; }

    /// <summary>Whether the recorded reply may be older than the declaration, and belong to another tenant.</summary>
    internal bool MayMeetOtherTenant { get; init; }

    internal static ulong Hash(string text) =>
        BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    /// <summary>Adds both parts to the digest of a content, or removes them again.</summary>
    internal byte[] Toggle(ReadOnlySpan<byte> digest)
    {
        byte[] result = digest.ToArray();
        BinaryPrimitives.WriteUInt64LittleEndian(
            result.AsSpan(ContentLength), Read(digest, ContentLength) ^ Headers.GetValueOrDefault());
        BinaryPrimitives.WriteUInt64LittleEndian(
            result.AsSpan(UserOffset), Read(digest, UserOffset) ^ User.GetValueOrDefault());
        return result;
    }

    /// <summary>Returns an error if a recorded digest of the same content has another requester.</summary>
    internal CatgaError? Check(ReadOnlySpan<byte> recorded, ReadOnlySpan<byte> content, string message)
    {
        ulong headers = Read(recorded, ContentLength) ^ Read(content, ContentLength);
        ulong user = Read(recorded, UserOffset) ^ Read(content, UserOffset);
        if (!Matches(Headers, headers) && headers != HeadersWithoutTenant)
        {
            return new(
                ClusterErrorCodes.IdReused,
                $"{message} was sent before with the same ID and other context headers. Use a new ID for a new "
                + "message. If a header differs between attempts, pass its name to AllowHeadersToChange.");
        }

        if (!Matches(User, user))
            return new(ClusterErrorCodes.IdReused, $"Another user has sent {message} with the same ID. Use a new ID.");

        // Nothing in such a reply tells a retry from the request of another tenant.
        return MayMeetOtherTenant && headers != Headers && (user == 0 || user == Anonymous)
            ? CatgaError.Conflict(
                $"{message} was handled with this ID before tenants were declared, so the tenant of its reply is "
                + "unknown. Check whether your request has taken effect, and use a new ID only if it has not.")
            : null;
    }

    private static bool Matches(ulong? own, ulong recorded) => own is null || recorded == 0 || own == recorded;

    private static ulong Read(ReadOnlySpan<byte> digest, int offset) =>
        BinaryPrimitives.ReadUInt64LittleEndian(digest[offset..]);
}

/// <summary>Finds the user of the current HTTP request.</summary>
internal interface IRequestUser
{
    /// <inheritdoc cref="Requester.User"/>
    ulong? Hash { get; }
}
