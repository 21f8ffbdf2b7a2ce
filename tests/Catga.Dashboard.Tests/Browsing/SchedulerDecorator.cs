using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Catga.Jobs;

namespace Catga.Dashboard.Tests.Browsing;

/// <summary>Passes each call to a scheduler, as an application's decorator for logging does.</summary>
[SuppressMessage("Performance", "CA1852", Justification = "The runtime derives a class from it.")]
internal class SchedulerDecorator : DispatchProxy
{
    private object? _inner;

    internal static IJobScheduler Around(object inner)
    {
        IJobScheduler proxy = Create<IJobScheduler, SchedulerDecorator>();
        ((SchedulerDecorator)proxy)._inner = inner;
        return proxy;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod!.Invoke(_inner, args);
}
