using System.Text.Json.Serialization.Metadata;
using Catga.Messaging;

namespace Catga.Cluster.Forwarding;

/// <summary>Applies <see cref="ForwardingOptions.MaxRequestBytes"/>, which counts text as UTF-8.</summary>
internal static class CommandSize
{
    // JSON can write a character of one byte as an escape sequence of six.
    private const int MaxEscapeFactor = 6;

    /// <summary>Returns the most bytes that the JSON of a command within the limit can have.</summary>
    public static int MaxJsonBytes(int limit) => (int)long.Min((long)limit * MaxEscapeFactor, int.MaxValue);

    public static bool Fits(ReadOnlySpan<byte> json, int limit) =>
        json.Length <= limit || SizeLimitedJsonWriter.CountAsUtf8(json) <= limit;

    /// <summary>Returns the JSON of a request; null if it exceeds the limit.</summary>
    public static byte[]? Write(object request, JsonTypeInfo contract, int limit) =>
        SizeLimitedJsonWriter.Write(request, contract, MaxJsonBytes(limit)) is { } json && Fits(json, limit)
            ? json
            : null;

    public static CatgaError Refuse(string message, int limit) =>
        ClusterErrors.TooLarge(message, limit, "Cluster:Forwarding:MaxRequestBytes");
}
