namespace Catga.Dispatch;

/// <summary>
/// Where a behavior was declared. Among behaviors with the same order, the earlier source runs first.
/// </summary>
public enum BehaviorSource
{
    /// <summary>The attribute is on the assembly.</summary>
    Assembly = 0,

    /// <summary>The attribute is on another attribute, which is on the handler.</summary>
    Attribute = 1,

    /// <summary>The attribute is on the handler itself.</summary>
    Handler = 2,

    /// <summary>The behavior was added to one request at run time.</summary>
    RunTime = 3,
}
