namespace Catga.Dashboard.Lists;

/// <summary>One of the runs or messages that are being retried, so that the page can give a reason.</summary>
/// <param name="Name">The name of the command or the message.</param>
/// <param name="Error">The beginning of its last error.</param>
internal sealed record RetriedItemExample(string Name, string? Error);
