namespace Catga.Compare.Load.Reporting;

/// <summary>The cost per operation of both builds, measured one after the other.</summary>
internal sealed record Turn(Cost Current, Cost Release);
