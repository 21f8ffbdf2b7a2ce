namespace Catga.Owners.Silo;

/// <summary>A grain without state.</summary>
public interface IIdleGrain : IGrainWithStringKey
{
    ValueTask<int> GetProcessIdAsync();

    ValueTask DeactivateAsync();
}

public sealed class IdleGrain : Grain, IIdleGrain
{
    public ValueTask<int> GetProcessIdAsync() => new(Environment.ProcessId);

    public ValueTask DeactivateAsync()
    {
        DeactivateOnIdle();
        return default;
    }
}
