using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using Catga.Dispatch;

namespace Catga.KeyedLocks;

/// <summary>Reads the key that <see cref="OneAtATimeAttribute"/> specifies.</summary>
internal sealed class LockKeyReader(PropertyInfo member)
{
    /// <summary>Whether all values of the key have the same text, which is the name of their type.</summary>
    /// <remarks>Native AOT hides the overrides of <c>ToString</c> from reflection, even that of a string.</remarks>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Trimming keeps the overrides of ToString.")]
    internal bool HasNoText => RuntimeFeature.IsDynamicCodeSupported
        && (Nullable.GetUnderlyingType(member.PropertyType) ?? member.PropertyType) is { IsAbstract: false } type
        && type != typeof(object) && !type.IsAssignableTo(typeof(IFormattable))
        && type.GetMethod(nameof(ToString), [])?.DeclaringType is { } owner
        && (owner == typeof(object) || owner == typeof(ValueType));

    internal static LockKeyReader OfRequest(RouteCatalog catalog, Type request) =>
        Of(catalog.HandlersOf(catalog.Find(request)!).First(), request);

    /// <summary>Finds the key of a handler for one of its messages.</summary>
    /// <exception cref="InvalidOperationException">The handler has no key, or the message lacks it.</exception>
    [UnconditionalSuppressMessage("Trimming", "IL2065", Justification = "A missing property fails startup.")]
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A missing property fails startup.")]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A missing property fails startup.")]
    internal static LockKeyReader Of(ChainPart handler, Type message)
    {
        string name = handler.Find<OneAtATimeAttribute>()?.Member ?? throw new InvalidOperationException(
            $"{handler.Type.Name} does not specify a key. Add [OneAtATime] to it.");
        message = RunEventNames.FindCommand(message) ?? message;
        foreach (Type type in (Type[])[message, .. message.GetInterfaces()])
        {
            if (Array.Find(type.GetProperties(), each => each.Name == name && each.CanRead) is { } found)
                return new(found);
        }

        throw new InvalidOperationException(
            $"{handler.Type.Name} has [OneAtATime(\"{name}\")], but its message {message.Name} has no public property "
            + "with this name.");
    }

    // Many databases ignore case in keys. Locking too broadly is harmless, but locking too narrowly is not.
    internal string Read(object message) => ValueOf(message) switch
    {
        decimal number => number.ToString("0.############################", CultureInfo.InvariantCulture),
        DateTimeOffset time => time.UtcDateTime.ToString(CultureInfo.InvariantCulture),
        IConvertible value => value.ToString(CultureInfo.InvariantCulture).ToUpperInvariant(),
        var value => FormatInvariantly(value)?.ToUpperInvariant() ?? "",
    };

    // A record formats its dates and numbers with the current culture.
    private static string? FormatInvariantly(object? value)
    {
        if (value is null or IFormattable)
            return Convert.ToString(value, CultureInfo.InvariantCulture);

        CultureInfo current = CultureInfo.CurrentCulture;
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        try
        {
            return value.ToString();
        }
        finally
        {
            CultureInfo.CurrentCulture = current;
        }
    }

    private object? ValueOf(object message) => member.GetValue((message as IRunEvent)?.Command ?? message);
}
