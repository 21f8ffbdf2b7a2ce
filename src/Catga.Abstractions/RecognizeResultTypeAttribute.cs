namespace Catga;

/// <summary>
/// Decides whether the response of a request can be a failure, as described at <see cref="IResultType"/>. On an
/// assembly, it applies to all requests that are declared there. Either value turns the warnings about this off.
/// </summary>
/// <remarks>
/// Without the attribute, failures are recognized too. But a mapped endpoint then answers a success of ErrorOr,
/// Ardalis.Result or FluentResults with the whole object, and not only with its value.
/// </remarks>
/// <param name="isRecognized">False if each response is a success, whose changes and events are saved.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Assembly, Inherited = false)]
public sealed class RecognizeResultTypeAttribute(bool isRecognized = true) : Attribute
{
    /// <summary>Whether a response can be a failure.</summary>
    public bool IsRecognized { get; } = isRecognized;

    /// <summary>How an endpoint converts the response to HTTP. It has no effect on what is saved.</summary>
    /// <value>Default: <see cref="ResultTypeHttpMode.Value"/>. Ignored if <see cref="IsRecognized"/> is false.</value>
    public ResultTypeHttpMode Http { get; set; }
}
