namespace Catga.Settings;

/// <summary>The initial value of a setting, which both code and configuration override.</summary>
/// <param name="Path">The path of the setting, such as <c>Catga:Store:MaxTurnDuration</c>.</param>
/// <param name="Value">A value with the type of its property.</param>
internal sealed record SettingPreset(string Path, object Value);
