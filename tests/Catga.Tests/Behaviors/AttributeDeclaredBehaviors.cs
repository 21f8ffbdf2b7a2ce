using Catga.Tests.Behaviors;

[assembly: Catga.PipelineBehavior(typeof(AssemblyBehavior<,>))]
[assembly: CountedInAssembly]

namespace Catga.Tests.Behaviors;

/// <summary>Marks the requests that the assembly's behaviors apply to.</summary>
internal interface IForAssemblyBehaviors;

internal sealed class AssemblyBehavior<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("assembly", callLog)
    where TRequest : IForAssemblyBehaviors;

internal sealed class CarriedByAssemblyBehavior<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("carried by the assembly", callLog)
    where TRequest : IForAssemblyBehaviors;

/// <summary>A user's attribute that is used on the assembly.</summary>
[PipelineBehavior(typeof(CarriedByAssemblyBehavior<,>))]
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class CountedInAssemblyAttribute : Attribute;

/// <summary>A user's attribute that is used on handlers.</summary>
[PipelineBehavior(typeof(OuterBehavior<,>), Order = -10)]
[PipelineBehavior(typeof(MiddleBehavior<,>))]
[AttributeUsage(AttributeTargets.Class)]
internal class AuditedAttribute : Attribute;

/// <summary>Inherits the behavior of its base attribute and adds another one.</summary>
[PipelineBehavior(typeof(InnerBehavior<,>), Order = 10)]
[AttributeUsage(AttributeTargets.Class)]
internal sealed class StrictlyAuditedAttribute : AuditedAttribute;

internal sealed record WithoutBehaviors : IRequest<string>;

internal sealed class WithoutBehaviorsHandler(CallLog callLog) : NotingHandler<WithoutBehaviors>(callLog);

internal sealed record WithDirectBehaviors : IRequest<string>;

[PipelineBehavior(typeof(InnerBehavior<,>), Order = 1)]
[PipelineBehavior(typeof(OuterBehavior<,>), Order = -1)]
internal sealed class WithDirectBehaviorsHandler(CallLog callLog) : NotingHandler<WithDirectBehaviors>(callLog);

internal sealed record WithOwnAttribute : IRequest<string>;

[Audited]
internal sealed class WithOwnAttributeHandler(CallLog callLog) : NotingHandler<WithOwnAttribute>(callLog);

internal sealed record WithDerivedAttribute : IRequest<string>;

[StrictlyAudited]
internal sealed class WithDerivedAttributeHandler(CallLog callLog) : NotingHandler<WithDerivedAttribute>(callLog);

internal sealed record WithAssemblyBehaviors : IRequest<string>, IForAssemblyBehaviors;

internal sealed class WithAssemblyBehaviorsHandler(CallLog callLog) : NotingHandler<WithAssemblyBehaviors>(callLog);

/// <summary>Has behaviors with the same order from all four sources.</summary>
internal sealed record WithTies : IRequest<string>, IForAssemblyBehaviors;

[PipelineBehavior(typeof(HandlerTieBehavior<,>))]
[Tied]
internal sealed class WithTiesHandler(CallLog callLog) : NotingHandler<WithTies>(callLog);

internal sealed class HandlerTieBehavior<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("handler's", callLog);

internal sealed class AttributeTieBehavior<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("attribute's", callLog);

internal sealed class RunTimeTieBehavior<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("run time's", callLog);

[PipelineBehavior(typeof(AttributeTieBehavior<,>))]
[AttributeUsage(AttributeTargets.Class)]
internal sealed class TiedAttribute : Attribute;

/// <summary>Has the same behavior from three sources, each time with another order.</summary>
internal sealed record WithRepetition : IRequest<string>, IForAssemblyBehaviors;

[PipelineBehavior(typeof(OuterBehavior<,>))]
[PipelineBehavior(typeof(AssemblyBehavior<,>), Order = 20)]
[RepeatsAssemblyBehavior]
internal sealed class WithRepetitionHandler(CallLog callLog) : NotingHandler<WithRepetition>(callLog);

[PipelineBehavior(typeof(AssemblyBehavior<,>), Order = -20)]
[PipelineBehavior(typeof(CarriedByAssemblyBehavior<,>), Order = 10)]
[AttributeUsage(AttributeTargets.Class)]
internal sealed class RepeatsAssemblyBehaviorAttribute : Attribute;
