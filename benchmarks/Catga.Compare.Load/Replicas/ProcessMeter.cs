using System.Globalization;
using System.Runtime.InteropServices;
using Catga.Compare.Load.Reporting;

namespace Catga.Compare.Load.Replicas;

/// <summary>Measures what this process uses between two reads. The first read covers its startup.</summary>
/// <param name="plantedSlowdown">The share of CPU time to waste, which tests the comparison itself.</param>
internal sealed class ProcessMeter(double plantedSlowdown)
{
    // From Linux's tcp.h: the option TCP_INFO, and the index of tcpi_data_segs_out among its 32-bit fields.
    private const int TcpLevel = 6;
    private const int TcpInfo = 11;
    private const int SentSegments = 39;

    private Dictionary<string, uint> _segments = [];
    private TimeSpan _processor;
    private long _bytes;

    public Cost Read()
    {
        TimeSpan end = _processor + ((Environment.CpuUsage.TotalTime - _processor) * (1 + plantedSlowdown));
        while (Environment.CpuUsage.TotalTime < end)
            Thread.SpinWait(100);

        double processor = (Environment.CpuUsage.TotalTime - _processor).TotalMicroseconds;
        long bytes = GC.GetTotalAllocatedBytes(precise: true) - _bytes;
        Dictionary<string, uint> segments = ReadSentSegments();
        Cost cost = new(processor, bytes, segments.Sum(each => each.Value - _segments.GetValueOrDefault(each.Key)));
        (_segments, _bytes, _processor) =
            (segments, GC.GetTotalAllocatedBytes(precise: true), Environment.CpuUsage.TotalTime);
        return cost;
    }

    // On loopback, a request is one TCP segment. So the kernel counts round trips, and no proxy slows them down.
    private static Dictionary<string, uint> ReadSentSegments()
    {
        Dictionary<string, uint> segments = [];
        uint[] info = new uint[SentSegments + 1];
        foreach (FileSystemInfo file in new DirectoryInfo("/proc/self/fd").GetFileSystemInfos())
        {
            int length = info.Length * sizeof(uint);
            int descriptor = int.Parse(file.Name, CultureInfo.InvariantCulture);
            if (GetSocketOption(descriptor, TcpLevel, TcpInfo, info, ref length) == 0 && file.LinkTarget is { } socket)
                segments[socket] = info[SentSegments];
        }

        return segments;
    }

    [DllImport("libc", EntryPoint = "getsockopt")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetSocketOption(int socket, int level, int name, [Out] uint[] value, ref int length);
}
