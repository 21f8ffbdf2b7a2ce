using System.Globalization;
using Microsoft.Extensions.Configuration;

namespace Catga.Settings;

/// <summary>Reads the settings of a section. Collects wrong values, and the names of settings nobody reads.</summary>
internal sealed class SettingsReader
{
    private const string TimeFormat =
        "a time span, such as 00:00:00.150. One minute is 00:01:00, and one day is 1.00:00:00";

    private readonly IConfigurationSection _section;
    private readonly HashSet<string> _names = new(StringComparer.OrdinalIgnoreCase);

    public SettingsReader(IConfigurationSection section) => _section = section;

    private SettingsReader(SettingsReader parent, string name)
        : this(parent._section.GetSection(name)) => (Mistakes, Warnings) = (parent.Mistakes, parent.Warnings);

    /// <summary>Values that cannot be read, and names that are probably misspelled. They fail startup.</summary>
    public List<string> Mistakes { get; } = [];

    /// <summary>Names that are not Catga settings. They may belong to the application.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Whether <see cref="Value"/> can read a setting of a type.</summary>
    public static bool CanRead(Type type) =>
        type.IsEnum || type == typeof(string) || type == typeof(bool) || type == typeof(int) || type == typeof(long)
        || type == typeof(TimeSpan) || type == typeof(Uri) || type == typeof(IReadOnlyList<TimeSpan>)
        || type == typeof(IReadOnlyList<string>) || type == typeof(IDictionary<string, int>) || type == typeof(bool?)
        || type == typeof(int?);

    /// <summary>Marks names as known, because other readers read them.</summary>
    public void Leave(params string[] names) => _names.UnionWith(names);

    /// <summary>Reads a setting of a type that is known at run time; null if it is missing or wrong.</summary>
    public object? Value(string name, Type type)
    {
        int known = Mistakes.Count;
        IConfigurationSection setting = _section.GetSection(name);
        _names.Add(name);
        object? value = !setting.Exists() ? null
            : type == typeof(IReadOnlyList<TimeSpan>) ? Times(name)
            : type == typeof(IReadOnlyList<string>) ? List(name)
            : type == typeof(IDictionary<string, int>) ? Numbers(name)
            : Single(name, type);
        return Mistakes.Count == known ? value : null;
    }

    public SettingsReader Section(string name)
    {
        _names.Add(name);
        return new SettingsReader(this, name);
    }

    public string? Text(string name)
    {
        _names.Add(name);
        return _section[name] is { Length: > 0 } text ? text : null;
    }

    public string[]? List(string name)
    {
        if (Text(name) is { } single)
        {
            Mistakes.Add($"{_section.Path}:{name} is '{single}'; it must be a list, with one key for each item: "
                + $"{_section.Path}:{name}:0, {_section.Path}:{name}:1.");
        }

        string[] items = [.. _section.GetSection(name).GetChildren().Select(item => item.Value ?? "")];
        return items.Length == 0 ? null : items;
    }

    public IEnumerable<(string Name, string Value)> Pairs(string name)
    {
        _names.Add(name);
        return _section.GetSection(name).GetChildren().Select(pair => (pair.Key, pair.Value ?? ""));
    }

    public TimeSpan Time(string name, TimeSpan value) => Parse(name, value, TimeFormat, TryParseTime);

    public bool Flag(string name, bool value) => Parse(name, value, "true or false", bool.TryParse);

    public T Number<T>(string name, T value)
        where T : struct, IParsable<T> =>
        Parse(name, value, "a whole number", static (string text, out T parsed) =>
            T.TryParse(text, CultureInfo.InvariantCulture, out parsed));

    /// <summary>Checks the names in this section after all its settings have been read.</summary>
    public void CheckNames()
    {
        foreach (string name in _section.GetChildren().Select(child => child.Key).Where(key => !_names.Contains(key)))
        {
            if (_names.FirstOrDefault(known => Spelling.IsSimilar(name, known)) is { } meant)
                Mistakes.Add($"{_section.Path}:{name} is not a setting. Did you mean {_section.Path}:{meant}?");
            else if (Spelling.Suggest(name, _names) is { } suggestion)
                Warnings.Add($"{_section.Path}:{name} (did you mean {suggestion}?)");
            else
                Warnings.Add($"{_section.Path}:{name}");
        }
    }

    private object? Single(string name, Type type)
    {
        if (_section.GetSection(name).GetChildren().Any())
            Mistakes.Add($"{_section.Path}:{name} contains nested settings; it must have a single value.");

        return Text(name) switch
        {
            null => null,
            _ when type == typeof(bool) || type == typeof(bool?) => Flag(name, value: false),
            _ when type == typeof(int) || type == typeof(int?) => Number(name, 0),
            _ when type == typeof(long) => Number(name, 0L),
            _ when type == typeof(TimeSpan) => Time(name, TimeSpan.Zero),
            { } text when type == typeof(Uri) => Address(name, text),
            _ when type.IsEnum => Choice(name, type),
            { } text => text,
        };
    }

    // The address can contain a password, so the message does not repeat it.
    private Uri? Address(string name, string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? address))
            Mistakes.Add($"{_section.Path}:{name} must be an absolute URI, such as amqp://user:password@host.");

        return address;
    }

    private object? Choice(string name, Type type)
    {
        string[] choices = Enum.GetNames(type);
        return Parse(name, value: null, $"one of {string.Join(", ", choices)}", (string text, out object? parsed) =>
            Enum.TryParse(type, text, ignoreCase: true, out parsed)
            && choices.Contains(text, StringComparer.OrdinalIgnoreCase));
    }

    private TimeSpan[] Times(string name)
    {
        _ = List(name);
        SettingsReader items = Section(name);
        return [.. items._section.GetChildren().Select(item => items.Time(item.Key, TimeSpan.Zero))];
    }

    private Dictionary<string, int> Numbers(string name)
    {
        if (Text(name) is { } single)
            Mistakes.Add($"{_section.Path}:{name} is '{single}'; it must map names to numbers.");

        SettingsReader items = Section(name);
        return items._section.GetChildren().Where(item => items.Text(item.Key) is not null)
            .ToDictionary(item => item.Key, item => items.Number(item.Key, 0), StringComparer.Ordinal);
    }

    /// <summary>Parses a time span. Rejects a bare number and hours above 23, which .NET reads as days.</summary>
    private static bool TryParseTime(string text, out TimeSpan parsed)
    {
        const int ColonsWithDays = 3;

        int colon = text.IndexOf(':', StringComparison.Ordinal);
        bool namesDays = text.AsSpan(0, Math.Max(colon, 0)).Contains('.') || text.Count(':') == ColonsWithDays;
        return TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out parsed)
            && colon >= 0
            && (parsed.Days == 0 || namesDays);
    }

    private T Parse<T>(string name, T value, string allowed, TryParse<T> parse)
    {
        if (Text(name) is not { } text)
            return value;
        if (parse(text, out T parsed))
            return parsed;
        Mistakes.Add($"{_section.Path}:{name} is '{text}'; it must be {allowed}.");
        return value;
    }

    private delegate bool TryParse<T>(string text, out T parsed);
}
