namespace Support;

/// <summary>
/// Finds an option that the program does not have, such as <c>--prot 5001</c>. ASP.NET Core would ignore it silently.
/// </summary>
internal static class UnknownOption
{
    // These settings of ASP.NET Core have no section. The names of all other ones contain a colon, or an underscore as
    // those of environment variables.
    private static readonly string[] HostSettings =
    [
        "allowedHosts", "applicationName", "contentRoot", "environment", "urls", "webRoot",
    ];

    /// <summary>Explains the first unknown option.</summary>
    /// <param name="arguments">The arguments of the program.</param>
    /// <param name="ownOptions">The options of the program that are not settings.</param>
    /// <returns>The message for the user; null if all options are known.</returns>
    public static string? Explain(IEnumerable<string> arguments, params string[] ownOptions)
    {
        // The test host of ASP.NET Core passes each section of the settings as an option without a value.
        string? unknown = arguments
            .Where(argument => argument.StartsWith("--", StringComparison.Ordinal) && !argument.EndsWith('='))
            .Select(argument => argument.Split('=')[0])
            .FirstOrDefault(option => option.IndexOfAny([':', '_']) < 0
                && !ownOptions.Contains(option)
                && !HostSettings.Contains(option[2..], StringComparer.OrdinalIgnoreCase));
        if (unknown is null)
            return null;

        string known = string.Concat(ownOptions.Select(option => $"{option}, "));
        return $"There is no option {unknown}. There are {known}--urls, and settings such as "
            + "--Logging:LogLevel:Default=Debug.";
    }
}
