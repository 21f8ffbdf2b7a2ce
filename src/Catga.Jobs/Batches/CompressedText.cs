using System.Buffers.Text;
using System.IO.Compression;

namespace Catga.Jobs.Batches;

/// <summary>Converts bytes to text that JSON does not escape: Deflate, and then Base64url.</summary>
internal static class CompressedText
{
    internal static string Write(ReadOnlySpan<byte> bytes)
    {
        using MemoryStream compressed = new();
        using (DeflateStream deflate = new(compressed, CompressionLevel.Optimal))
            deflate.Write(bytes);
        return Base64Url.EncodeToString(compressed.ToArray());
    }

    internal static byte[] Read(string text)
    {
        using MemoryStream bytes = new();
        using MemoryStream compressed = new(Base64Url.DecodeFromChars(text));
        using (DeflateStream deflate = new(compressed, CompressionMode.Decompress))
            deflate.CopyTo(bytes);
        return bytes.ToArray();
    }
}
