namespace Catga.Store.Commands;

/// <summary>The options of a command. Each option has a value and can be given once.</summary>
internal sealed class CommandOptions
{
    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    public string? this[string name] => _values.GetValueOrDefault(name);

    /// <summary>Reads the options with these names from the arguments after the command.</summary>
    public static CatgaResult<CommandOptions> Read(string[] arguments, params string[] names)
    {
        CommandOptions options = new();
        for (int index = 0; index < arguments.Length; index++)
        {
            string[] parts = arguments[index].Split('=', count: 2);
            if (!names.Contains(parts[0]))
                return CatgaError.Invalid(
                    $"{parts[0]} is not a valid option. Valid options: {string.Join(", ", names)}.");

            string? value = parts.Length == 2 ? parts[1] : ++index < arguments.Length ? arguments[index] : null;
            if (string.IsNullOrWhiteSpace(value) || value.StartsWith("--", StringComparison.Ordinal))
                return CatgaError.Invalid($"{parts[0]} requires a value.");
            if (!options._values.TryAdd(parts[0], value))
                return CatgaError.Invalid($"{parts[0]} is specified more than once.");
        }

        return options;
    }

    /// <summary>The error for an option that was not given and for which there is no setting.</summary>
    public static CatgaError Missing(string name) => CatgaError.Invalid($"{name} is missing.");

    /// <summary>Reads an address; null when the option is missing.</summary>
    public CatgaResult<Uri?> Address(string name) =>
        this[name] is not { } text ? CatgaResult.Success<Uri?>(null)
        : ParseAddress(text) is { } address ? CatgaResult.Success<Uri?>(address)
        : CatgaError.Invalid($"{name} requires an address such as http://localhost:5000, but the value is \"{text}\".");

    /// <summary>Reads several addresses, separated by commas; null when the option is missing.</summary>
    public CatgaResult<IReadOnlyList<Uri>?> Addresses(string name)
    {
        if (this[name] is not { } text)
            return CatgaResult.Success<IReadOnlyList<Uri>?>(null);

        Uri?[] addresses =
        [
            .. text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .Select(ParseAddress),
        ];
        return addresses.All(address => address is not null)
            ? CatgaResult.Success<IReadOnlyList<Uri>?>([.. addresses.OfType<Uri>()])
            : CatgaError.Invalid(
                $"{name} requires addresses such as http://localhost:5001,http://localhost:5002, but the value is "
                + $"\"{text}\".");
    }

    /// <summary>Parses an HTTP or HTTPS address; null if the text is not one.</summary>
    public static Uri? ParseAddress(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? address) && address.Scheme is "http" or "https" ? address : null;
}
