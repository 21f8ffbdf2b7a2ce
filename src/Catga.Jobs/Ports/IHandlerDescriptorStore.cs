using System.Security.Cryptography;
using System.Text;

namespace Catga.Jobs;

/// <summary>Stores a set of ASCII strings in which the processes of a service describe their handlers.</summary>
internal interface IHandlerDescriptorStore
{
    static string KeyOf(string entry) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(entry)).AsSpan(0, 8));

    /// <summary>Adds entries, then removes others, and then reads all.</summary>
    Task<IReadOnlyList<string>> ExchangeAsync(
        IReadOnlyList<string> added, IReadOnlyList<string> removed, CancellationToken cancellationToken);
}
