/// <summary>Produces the <see cref="IntendedChanges"/> on the previous release. Otherwise, it does nothing.</summary>
/// <remarks>
/// For each change, add a method that checks <see cref="IsEnabled"/> and updates <see cref="Applied"/>. Call it where
/// the application reaches the change.
/// </remarks>
class Emulation(Journal journal)
{
    /// <summary>The changes that the scenario has reached.</summary>
    public IntendedChanges Applied { get; private set; }

    private bool IsEnabled => journal.Scenario.EmulatesChanges;

    public string ReplaceCodes(string observed)
    {
        string replaced = IsEnabled ? observed.Replace("CATGA7908", "CATGA7907").Replace("CATGA7910", "CATGA7907") : observed;
        if (replaced != observed)
            Applied |= IntendedChanges.SharedCode;
        return replaced;
    }
}
