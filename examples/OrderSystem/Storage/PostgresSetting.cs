using Catga;
using Npgsql;

namespace OrderSystem.Storage;

/// <summary>Reads the connection string of PostgreSQL from the settings.</summary>
internal static class PostgresSetting
{
    public const string Name = "ConnectionStrings:Postgres";

    /// <summary>Returns the connection string; null if there is none; an error if it is invalid.</summary>
    public static CatgaResult<string?> Read(IConfiguration configuration)
    {
        if (configuration[Name] is not { Length: > 0 } connection)
            return CatgaResult.Success<string?>(null);

        try
        {
            return string.IsNullOrEmpty(new NpgsqlConnectionStringBuilder(connection).Host)
                ? Invalid("It has no Host.")
                : CatgaResult.Success<string?>(connection);
        }
        catch (ArgumentException unreadable)
        {
            return Invalid(unreadable.Message);
        }
    }

    private static CatgaError Invalid(string reason) => CatgaError.Invalid(
        $"{Name} must be a connection string such as \"Host=localhost;Database=orders;Username=shop\". {reason}");
}
