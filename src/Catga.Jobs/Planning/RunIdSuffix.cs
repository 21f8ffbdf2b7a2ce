namespace Catga.Jobs.Planning;

/// <summary>The last bytes of a run's ID, which identify the kind of run, because no column does.</summary>
internal sealed class RunIdSuffix(byte[] bytes)
{
    /// <summary>A delayed command that was stored without a queue, and whose caller did not choose the ID.</summary>
    internal static RunIdSuffix Generated { get; } = new([0xCA, 0x76, 0xA0]);

    internal static RunIdSuffix Timer { get; } = new([0xCA, 0x76, 0xA0, 0x71, 0x3E]);

    internal Guid WriteTo(Guid id) => new([.. id.ToByteArray().AsSpan(..^bytes.Length), .. bytes]);

    internal bool Matches(Guid id) => id.ToByteArray().AsSpan().EndsWith(bytes);
}
