namespace Catga.SourceGen.Models;

/// <summary>The compile-time members of Catga.Dispatch.BehaviorSource. Names and values must match.</summary>
internal enum BehaviorSource
{
    Assembly = 0,
    Attribute = 1,
    Handler = 2,
}
