using Catga.Raft.Hosting.Format;
using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Encodes what a node says about itself.</summary>
internal static class HelloCodec
{
    public static byte[] Encode(PeerHello hello)
    {
        ByteWriter writer = new();
        writer.Member(hello.Self);
        writer.Name(hello.Endpoint.AbsoluteUri);
        WriteEndpoints(writer, hello.Bootstrap);
        writer.Flag(hello.Founding is not null);
        if (hello.Founding is { } founding)
            writer.Founding(founding);
        writer.Flag(true); // No node uses this flag, but the format has it.
        writer.Flag(hello.JoinsExisting);
        writer.Flag(hello.AsksToJoin);
        writer.Flag(hello.IsStandby);
        writer.Flag(hello.IsObserver);
        writer.Count(hello.Metadata.Count, WireLimits.MetadataBytes);
        foreach ((string name, string value) in hello.Metadata)
        {
            writer.Name(name);
            writer.Name(value);
        }

        writer.Number(hello.BornAt);
        writer.Number(hello.SupportedFeatureLevel);
        writer.Number(hello.CommittedFeatureLevel);
        return writer.Length <= WireLimits.HelloBytes
            ? writer.ToArray()
            : throw new InvalidDataException(
                $"A hello message has {writer.Length} bytes, but at most {WireLimits.HelloBytes} are allowed.");
    }

    public static PeerHello Decode(ReadOnlyMemory<byte> bytes)
    {
        ByteReader reader = new(bytes);
        MemberId self = reader.Member();
        Uri endpoint = ReadEndpoint(ref reader);
        Uri[] bootstrap = ReadEndpoints(ref reader);
        Founding? founding = reader.Flag() ? reader.Founding() : null;
        _ = reader.Flag();
        PeerHello hello = new()
        {
            Self = self,
            Endpoint = endpoint,
            Bootstrap = bootstrap,
            Founding = founding,
            JoinsExisting = reader.Flag(),
            AsksToJoin = reader.Flag(),
            IsStandby = reader.Flag(),
            IsObserver = reader.Flag(),
            Metadata = ReadMetadata(ref reader),
            BornAt = reader.Unsigned(),
            SupportedFeatureLevel = reader.FeatureLevel(),
            CommittedFeatureLevel = reader.FeatureLevel(),
        };
        reader.End();
        return hello;
    }

    public static void WriteEndpoints(ByteWriter writer, IReadOnlyList<Uri> endpoints)
    {
        writer.Count(endpoints.Count, WireLimits.Members);
        foreach (Uri endpoint in endpoints)
            writer.Name(endpoint.AbsoluteUri);
    }

    public static Uri[] ReadEndpoints(ref ByteReader reader)
    {
        Uri[] endpoints = new Uri[reader.Count(most: WireLimits.Members)];
        for (int at = 0; at < endpoints.Length; at++)
            endpoints[at] = ReadEndpoint(ref reader);
        return endpoints;
    }

    private static Dictionary<string, string> ReadMetadata(ref ByteReader reader)
    {
        Dictionary<string, string> metadata = [];
        for (int left = reader.Count(most: WireLimits.MetadataBytes); left > 0; left--)
            metadata[reader.Name()] = reader.Name();
        return metadata;
    }

    private static Uri ReadEndpoint(ref ByteReader reader) =>
        Uri.TryCreate(reader.Name(), UriKind.Absolute, out Uri? endpoint)
        && (endpoint.Scheme == Uri.UriSchemeHttp || endpoint.Scheme == Uri.UriSchemeHttps)
            ? endpoint
            : throw new InvalidDataException("An endpoint is not an absolute http or https URL.");
}
