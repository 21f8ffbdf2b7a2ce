using System.Collections;
using Catga.Dispatch;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Registration;

public sealed class RegistrationScalabilityTests
{
    private const int Handlers = 1_000;

    [Fact]
    public void Registering_a_module_reads_each_service_only_a_few_times()
    {
        CountingServices services = new();

        services.AddCatgaModule(new LargeModule());

        Assert.True(services.Count > Handlers);
        Assert.True(services.Reads < 10 * services.Count, $"{services.Reads} reads for {services.Count} services");
    }

    private sealed record Notice : INotification;

    /// <summary>Registration does not inspect the classes, so any classes can serve as the handlers.</summary>
    private sealed class LargeModule : CatgaModule
    {
        public override Route[] CreateRoutes() =>
        [
            new NotificationRoute<Notice>(
                "notice",
                [
                    .. typeof(object).Assembly.GetTypes().Take(Handlers).Select(type =>
                        new NotificationSubscription<Notice>(new ChainPart(type, ServiceLifetime.Singleton), order: 0)),
                ]),
        ];
    }

    /// <summary>A service collection that counts how often a descriptor is read.</summary>
    private sealed class CountingServices : IServiceCollection
    {
        private readonly List<ServiceDescriptor> _descriptors = [];

        public int Reads { get; private set; }

        public int Count => _descriptors.Count;

        public bool IsReadOnly => false;

        public ServiceDescriptor this[int index]
        {
            get
            {
                Reads++;
                return _descriptors[index];
            }
            set => _descriptors[index] = value;
        }

        public void Add(ServiceDescriptor item) => _descriptors.Add(item);

        public void Clear() => _descriptors.Clear();

        public bool Contains(ServiceDescriptor item) => IndexOf(item) >= 0;

        public void CopyTo(ServiceDescriptor[] array, int arrayIndex) => _descriptors.CopyTo(array, arrayIndex);

        public IEnumerator<ServiceDescriptor> GetEnumerator()
        {
            for (int index = 0; index < Count; index++)
                yield return this[index];
        }

        public int IndexOf(ServiceDescriptor item) => _descriptors.IndexOf(item);

        public void Insert(int index, ServiceDescriptor item) => _descriptors.Insert(index, item);

        public bool Remove(ServiceDescriptor item) => _descriptors.Remove(item);

        public void RemoveAt(int index) => _descriptors.RemoveAt(index);

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
