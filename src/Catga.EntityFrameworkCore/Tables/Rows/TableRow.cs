using System.ComponentModel;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>A row in a Catga table. Its properties never change after creation.</summary>
/// <remarks>
/// An application can require proxies or change notifications for all entities in its model. Row classes are therefore
/// unsealed, have virtual properties, and declare change events, which are never raised. They are public only because a
/// compiled model references them. Applications should not use them.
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
