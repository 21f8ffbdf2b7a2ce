using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Recognizes a database without a reference to the package of its provider.</summary>
internal static class DatabaseProviders
{
    internal const string Postgres = "Npgsql.EntityFrameworkCore.PostgreSQL";
    internal const string Sqlite = "Microsoft.EntityFrameworkCore.Sqlite";
    internal const string SqlServer = "Microsoft.EntityFrameworkCore.SqlServer";

    internal const string RemedyForTests =
        "Give each test a SQLite file of its own, with UseSqlite(\"Data Source=…\").";

    /// <summary>Says why Catga cannot use the provider of a context; null if it can.</summary>
    internal static string? WhyUnusable(this DbContext context) => context.Database.IsRelational()
        ? null
        : $"Catga needs transactions and SQL, which {context.Database.ProviderName} lacks. {RemedyForTests}";

    // The model remembers the answer, because Entity Framework reads the name from an assembly each time.
    internal static bool UsesPostgres(this DbContext context) => context.Model.GetOrAddRuntimeAnnotationValue(
        "Catga:UsesPostgres", static context => context!.Database.ProviderName == Postgres, context);

    // The providers for MariaDB are those for MySQL.
    internal static bool UsesMariaDb(this DbContext context) => context.Model.GetOrAddRuntimeAnnotationValue(
        "Catga:UsesMariaDb",
        static context => context!.Database.ProviderName?.Contains("MySql", StringComparison.Ordinal) == true,
        context);
}
