using Catga.Compatibility;

namespace Catga.EntityFrameworkCore.Compatibility;

/// <summary>Maps the defaults version that an application uses to its transaction rules.</summary>
internal static class DatabaseDefaultsByVersion
{
    internal static DatabaseDefaults ForDatabase(this SelectedDefaultsVersion chosen) => new(
        NestsWithSavepoints: chosen.AreNew,
        DiscardsAtSavepoint: chosen.AreNew,
        BeginsLate: chosen.AreNew,
        DefersMark: chosen.AreNew,
        NoticesLostTransactions: chosen.AreNew,
        RefusesUnsafeRepeats: chosen.AreNew,
        RestoresEntities: chosen.AreNew,
        SkipsFailedSave: chosen.AreNew,
        RefusesLostChanges: chosen.AreStrict,
        WatchesEachHandler: chosen.HasOneCall,
        ComparesDataSources: chosen.AreNew,
        SchedulerJoinsTransactions: chosen.AreNew,
        SchedulerSavesOnlyRuns: chosen.AreNew,
        SharesRoundTrips: chosen.AreNew,
        RescueWaitsForLease: chosen.AreNew,
        BackgroundSixths: chosen.AreNew ? 3 : chosen.AreStrict ? 4 : null,
        QuietsOwnStatements: chosen.AreStrict,
        NeedsOwnDatabase: chosen.AreStrict,
        RefusesSharedConnection: chosen.AreNew);
}
