using System.Runtime.InteropServices;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Until it is disposed, controls whether Entity Framework creates a savepoint for each save.</summary>
/// <remarks>
/// After an error, a transaction can continue only from a savepoint. Each savepoint costs two round trips to the
/// database, so the last changes of a transaction are saved without one.
/// </remarks>
[StructLayout(LayoutKind.Auto)]
internal readonly struct AutoSavepointSettingScope : IDisposable
{
    private readonly DbContext _context;
    private readonly bool _wasEnabled;

    internal AutoSavepointSettingScope(DbContext context, bool isEnabled)
    {
        _context = context;
        _wasEnabled = context.Database.AutoSavepointsEnabled;
        context.Database.AutoSavepointsEnabled = isEnabled;
    }

    public void Dispose() => _context.Database.AutoSavepointsEnabled = _wasEnabled;
}
