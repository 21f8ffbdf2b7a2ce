using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Recognizes a database without a reference to the package of its provider.</summary>
internal static class DatabaseProviders
{
    internal const string Postgres = "Npgsql.EntityFrameworkCore.PostgreSQL";

    // The model remembers the answer, because Entity Framework reads the name from an assembly each time.
    internal static bool UsesPostgres(this DbContext context) => context.Model.GetOrAddRuntimeAnnotationValue(
        "Catga:UsesPostgres", static context => context!.Database.ProviderName == Postgres, context);
}
