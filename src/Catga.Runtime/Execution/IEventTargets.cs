namespace Catga.Execution;

/// <summary>Finds the event handler that another node specifies.</summary>
internal interface IEventTargets
{
    CommandTarget? Find(string name);
}
