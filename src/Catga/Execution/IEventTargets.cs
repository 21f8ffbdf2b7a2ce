namespace Catga.Execution;

/// <summary>Finds the handler of an event that another node names.</summary>
internal interface IEventTargets
{
    CommandTarget? Find(string name);
}
