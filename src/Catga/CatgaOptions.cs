namespace Catga;

/// <summary>Options for all parts of Catga.</summary>
public sealed class CatgaOptions
{
    /// <summary>
    /// The codes of the warnings that Catga does not log, such as <c>CATGA7004</c>. Codes are case-insensitive, and
    /// are combined with those in the <c>Catga:NoWarn</c> setting. Errors cannot be suppressed.
    /// </summary>
    /// <value>Default: empty. An unknown code causes a warning.</value>
    public IList<string> NoWarn { get; } = [];

    /// <summary>
    /// The codes of the warnings that Catga treats as errors, such as <c>CATGA7204</c>. Such a warning stops the
    /// startup, or throws an <see cref="InvalidOperationException"/> before its operation takes effect. Codes are
    /// case-insensitive, and are combined with those in the <c>Catga:WarningsAsErrors</c> setting.
    /// <see cref="NoWarn"/> takes precedence.
    /// </summary>
    /// <value>Default: empty. An unknown code, or one that can't be an error, causes a warning.</value>
    public IList<string> WarningsAsErrors { get; } = [];

    /// <summary>Whether each attempt of a run or a message has a log scope with its ID.</summary>
    /// <value>Default: true. The <c>Catga:CreatesLogScopes</c> setting takes precedence.</value>
    public bool CreatesLogScopes { get; set; } = true;
}
