using System.Net;
using System.Text;

namespace Catga.AspNetCore.Tests.Memory;

/// <summary>A large body that is written while it is sent, so that the client needs no memory for it.</summary>
internal sealed class LargeStreamingHttpContent : HttpContent
{
    private const int ItemsPerWrite = 8192;

    private readonly byte[] _start;
    private readonly byte[] _items;
    private readonly byte[] _end;
    private readonly int _itemBytes;

    /// <summary>Creates the body.</summary>
    /// <param name="shape">The prefix, the repeated part and the suffix, separated by <c>|</c>.</param>
    /// <param name="type">The content type.</param>
    /// <param name="bytes">The largest size of the body.</param>
    internal LargeStreamingHttpContent(string shape, string type, int bytes)
    {
        string[] parts = shape.Split('|');
        _start = Encoding.UTF8.GetBytes(parts[0]);
        _items = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(parts[1], ItemsPerWrite)));
        _end = Encoding.UTF8.GetBytes(parts[2]);
        _itemBytes = (bytes - _start.Length - _end.Length) / parts[1].Length * parts[1].Length;
        Headers.TryAddWithoutValidation("Content-Type", type);
    }

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
    {
        await stream.WriteAsync(_start);
        for (int left = _itemBytes; left > 0; left -= _items.Length)
            await stream.WriteAsync(_items.AsMemory(0, Math.Min(left, _items.Length)));
        await stream.WriteAsync(_end);
    }

    protected override bool TryComputeLength(out long length)
    {
        length = _start.Length + _itemBytes + _end.Length;
        return true;
    }
}
