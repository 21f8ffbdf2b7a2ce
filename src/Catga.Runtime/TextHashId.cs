using System.Security.Cryptography;
using System.Text;

namespace Catga;

/// <summary>Calculates an id from a text.</summary>
/// <remarks>Databases limit the length of a key, and many of them ignore case when they compare strings.</remarks>
internal static class TextHashId
{
    internal static Guid Of(string text) => new(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 16));
}
