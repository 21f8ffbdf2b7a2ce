namespace Depot;

/// <summary>Something that a handler has done. A handler that takes effect twice leaves two of them.</summary>
/// <param name="Id">A random id.</param>
/// <param name="Step">What the handler has done, such as <c>billed</c>.</param>
/// <param name="Text">The text of its message.</param>
/// <param name="Program">The setting <c>Program</c> of its process, which tells the releases apart.</param>
public sealed record Effect(Guid Id, string Step, string Text, string? Program);
