using System.Diagnostics;
using Microsoft.Extensions.Configuration;

namespace LedgerNode.Locking;

/// <summary>Writes down what happens in this process. The timestamps of all processes of a machine agree.</summary>
internal sealed class Diary(IConfiguration configuration)
{
    private readonly string _file = Path.Combine(configuration["Folder"]!, $"{Environment.ProcessId}.diary");
    private readonly Lock _lock = new();

    public void Write(string what, string name, long token = 0, long? at = null)
    {
        string line = $"{at ?? Stopwatch.GetTimestamp()} {what} {name} {token}\n";
        lock (_lock)
            File.AppendAllText(_file, line);
    }
}
