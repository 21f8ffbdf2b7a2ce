namespace Catga;

/// <summary>
/// Specifies whether a request's response can represent a failure, as described in <see cref="IResultType"/>. On an
/// assembly, the attribute applies to all requests declared in it. Either value suppresses the related warnings.
/// </summary>
/// <param name="isRecognized">False to treat every response as a success and save its changes and events.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Assembly, Inherited = false)]
public sealed class RecognizeResultTypeAttribute(bool isRecognized = true) : Attribute
{
    /// <summary>Whether a response can be a failure.</summary>
    public bool IsRecognized { get; } = isRecognized;

    /// <summary>How an endpoint converts the response to HTTP. It has no effect on what is saved.</summary>
    /// <value>Default: <see cref="ResultTypeHttpMode.Value"/>. Ignored if <see cref="IsRecognized"/> is false.</value>
    public ResultTypeHttpMode Http { get; set; }
}
