using System.Reflection;
using Xunit.v3;

namespace Catga.TestKit.Scheduling;

/// <summary>Creates the usual collection for each class, but runs a class with the trait <c>Kind</c> alone.</summary>
/// <remarks>This protects tests that measure real time in runners that ignore the trait, such as an IDE.</remarks>
public sealed class RealTimeTestCollectionFactory : IXunitTestCollectionFactory
{
    private readonly CollectionPerClassTestCollectionFactory _perClass;
    private readonly Dictionary<string, IXunitTestCollection> _exclusive;

    public RealTimeTestCollectionFactory(IXunitTestAssembly assembly)
    {
        _perClass = new(assembly);
        _exclusive = assembly.Assembly.GetExportedTypes()
            .Where(type => HasKind(assembly.Assembly.GetCustomAttributes<TraitAttribute>()) || MeasuresRealTime(type))
            .Select(_perClass.Get)
            .DistinctBy(collection => collection.UniqueID, StringComparer.Ordinal)
            .ToDictionary(
                collection => collection.UniqueID,
                IXunitTestCollection (collection) => new XunitTestCollection(
                    assembly,
                    collection.CollectionDefinition,
                    disableParallelization: true,
                    collection.TestCollectionDisplayName,
                    collection.UniqueID),
                StringComparer.Ordinal);
    }

    public string DisplayName => _perClass.DisplayName;

    public IXunitTestCollection Get(Type testClass)
    {
        IXunitTestCollection collection = _perClass.Get(testClass);
        return _exclusive.GetValueOrDefault(collection.UniqueID, collection);
    }

    private static bool MeasuresRealTime(Type type) =>
        HasKind(type.GetMethods().Append<MemberInfo>(type).SelectMany(each => each.GetCustomAttributes<TraitAttribute>()));

    private static bool HasKind(IEnumerable<TraitAttribute> traits) => traits.Any(trait => trait.Name == "Kind");
}
