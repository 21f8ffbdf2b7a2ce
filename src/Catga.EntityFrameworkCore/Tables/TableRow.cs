using System.ComponentModel;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>A row of Catga. Its properties never change after its creation.</summary>
/// <remarks>
/// An application can demand proxies or notifications of changes from all entities of its model. The rows are therefore
/// not sealed, their properties are virtual, and they have the events, which never occur. They are public only
/// because a compiled model names them. Applications should not use them.
/// </remarks>
public abstract class TableRow : INotifyPropertyChanging, INotifyPropertyChanged
{
    public event PropertyChangingEventHandler? PropertyChanging
    {
        add { }
        remove { }
    }

    public event PropertyChangedEventHandler? PropertyChanged
    {
        add { }
        remove { }
    }
}
