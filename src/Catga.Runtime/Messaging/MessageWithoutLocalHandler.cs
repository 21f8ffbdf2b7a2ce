namespace Catga.Messaging;

/// <summary>A message that was registered without a handler, because only other processes handle it.</summary>
internal sealed record MessageWithoutLocalHandler(string Name, Type Type);
