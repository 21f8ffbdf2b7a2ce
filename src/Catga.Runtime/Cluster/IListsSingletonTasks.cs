namespace Catga.Cluster;

/// <summary>A coordinator that reports the singleton tasks which the leader lacks.</summary>
internal interface IListsSingletonTasks
{
    /// <summary>Records that this process has a task.</summary>
    void AddSingletonTask(string name);
}
