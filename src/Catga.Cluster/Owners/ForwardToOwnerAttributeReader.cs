using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Locks;
using Catga.Dispatch;

namespace Catga.Cluster.Owners;

/// <summary>Reads the <c>[ForwardToOwner]</c> attributes of the handlers.</summary>
internal sealed class ForwardToOwnerAttributeReader(
    RouteCatalog catalog, IEnumerable<KeyedTaskDefinition> tasks, IEnumerable<ClaimDefinition> claims)
{
    private FrozenDictionary<Type, OwnerRoutingRule>? _rules;

    /// <summary>Lists the requests whose handlers have the attribute.</summary>
    public static IEnumerable<HandlerRoute> FindRoutes(RouteCatalog catalog)
    {
        // Merging the behaviors of all requests would slow down the startup of every application.
        bool isAddedByHand = catalog.RunTimeBehaviors.Any(static each => IsBehavior(each.Service));
        return catalog.Routes.OfType<HandlerRoute>()
            .Where(route => Array.Exists(isAddedByHand ? catalog.BehaviorsOf(route) : route.Behaviors, IsBehavior));

        static bool IsBehavior(ChainPart part) =>
            part.Type.IsGenericType && part.Type.GetGenericTypeDefinition() == typeof(ForwardToOwnerBehavior<,>);
    }

    /// <summary>Returns the rule of a request.</summary>
    /// <exception cref="InvalidOperationException">An attribute is wrong, which also fails startup.</exception>
    public OwnerRoutingRule GetRule(Type request) =>
        (_rules ??= FindRoutes(catalog).ToFrozenDictionary(route => route.MessageType, Read))
            .GetValueOrDefault(request)
        ?? throw new InvalidOperationException(
            $"The handler of {request.Name} has ForwardToOwnerBehavior, but no key. Use [ForwardToOwner] instead.");

    /// <inheritdoc cref="GetRule"/>
    public OwnerRoutingRule Read(HandlerRoute route)
    {
        string handler = route.Handler.Type.Name;
        ForwardToOwnerAttribute attribute = route.Handler.Find<ForwardToOwnerAttribute>()
            ?? throw new InvalidOperationException($"{handler} does not specify a key. Add [ForwardToOwner] to it.");
        PropertyInfo member = FindKey(route.MessageType, attribute.Member) ?? throw new InvalidOperationException(
            $"{handler} has [ForwardToOwner(\"{attribute.Member}\")], but {route.MessageType.Name} has no public "
            + "property with this name that is a string, an integer, an enum or a Guid.");
        Type owner = attribute.OwnerType;
        if (claims.FirstOrDefault(each => each.Type == owner) is { } claim)
            return new(owner, claim.Name, member) { IsClaimed = true, CanOwnHere = true };
        if (!owner.IsAssignableTo(typeof(IKeyedTask)))
        {
            throw new InvalidOperationException(
                $"{handler} has [ForwardToOwner<{owner.Name}>], but {owner.Name} is not a keyed task. To claim its "
                + $"keys, call AddKeyClaims<{owner.Name}>() where you register the services.");
        }

        KeyedTaskDefinition[] named = [.. tasks.Where(each => each.Type == owner)];
        return named.Where(each => (attribute.TaskName ?? each.Name) == each.Name).ToArray() switch
        {
            [] => new(owner, attribute.TaskName ?? throw new InvalidOperationException(
                $"{handler} has [ForwardToOwner<{owner.Name}>], but the application does not call "
                + $"AddSingletonTasks<{owner.Name}>(). Add this call, or set TaskName on the attribute if only other "
                + "nodes run the task."), member),
            [var only] => new(owner, only.Name, member) { FixedKeys = only.FixedKeys, CanOwnHere = true },
            _ => throw new InvalidOperationException(
                $"{handler} has [ForwardToOwner<{owner.Name}>], but this task is registered under several names: "
                + $"{string.Join(", ", named.Select(each => each.Name))}. Set TaskName on the attribute."),
        };
    }

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "The behavior keeps the properties.")]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "The behavior keeps the properties.")]
    private static PropertyInfo? FindKey(Type request, string name) =>
        request.GetInterfaces().Prepend(request).SelectMany(type => type.GetProperties())
            .FirstOrDefault(each => each.Name == name && each.GetGetMethod() is { IsStatic: false }) is { } found
        && (Nullable.GetUnderlyingType(found.PropertyType) ?? found.PropertyType) is var key
        && (key == typeof(string) || key == typeof(Guid)
            || Type.GetTypeCode(key) is >= TypeCode.SByte and <= TypeCode.UInt64)
            ? found
            : null;
}

/// <summary>Says which owner runs a request.</summary>
/// <param name="Type">The keyed task, or the type of the claimed state.</param>
/// <param name="Name">The name of the task or of the claims, which is the same on all nodes.</param>
/// <param name="Member">The property that contains the key.</param>
internal sealed record OwnerRoutingRule(Type Type, string Name, PropertyInfo Member)
{
    public bool IsClaimed { get; init; }

    /// <summary>Whether this node can be the owner.</summary>
    public bool CanOwnHere { get; init; }

    /// <summary>The keys of the task on this node; null if they can change.</summary>
    public IReadOnlySet<string>? FixedKeys { get; init; }

    public string? KeyOf(object request) => Convert.ToString(Member.GetValue(request), CultureInfo.InvariantCulture);

    public string LockOf(string key) => IsClaimed ? ClaimsOfNode.LockOf(Name, key) : KeyHolders.LockOfKey(Name, key);
}

/// <summary>A kind of claimed keys as the application has registered it.</summary>
/// <param name="Name">The name, which is the same on all nodes.</param>
/// <param name="Type">The type of the state.</param>
internal sealed record ClaimDefinition(string Name, Type Type);
