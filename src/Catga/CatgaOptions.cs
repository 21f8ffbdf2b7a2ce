namespace Catga;

/// <summary>Options for all parts of Catga.</summary>
public sealed class CatgaOptions
{
    /// <summary>
    /// The version of the defaults. An upgrade of Catga does not change how a program behaves; a higher number here
    /// does. The page on upgrading lists what each version changes.
    /// </summary>
    /// <value>1 or 2. Default: null, which means 1, and lets the start mention that there are newer defaults.</value>
    public int? Defaults { get; set; }
}
