namespace Catga.Compare.Load.Reporting;

/// <summary>What processes have used, in total or per operation.</summary>
/// <param name="Processor">The CPU time in microseconds, without the database and the broker.</param>
/// <param name="Bytes">The allocated bytes.</param>
/// <param name="RoundTrips">The requests to servers and other replicas.</param>
/// <param name="Elapsed">The elapsed time in microseconds.</param>
/// <param name="Heap">The growth of the managed heap in bytes, if the workload measures it.</param>
internal sealed record Cost(double Processor, double Bytes, double RoundTrips, double Elapsed = 0, double Heap = 0);
