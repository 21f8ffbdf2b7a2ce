using System.Collections.Concurrent;
using ShopLibrary;

namespace Catga.Tests;

/// <summary>Records what handlers and behaviors do. Each container has its own journal.</summary>
internal sealed class CallLog : IShopJournal
{
    private readonly ConcurrentQueue<string> _lines = [];

    public string[] Lines => [.. _lines];

    public void Note(string line) => _lines.Enqueue(line);
}
