using System.Text.Json;
using Catga.Startup;

namespace Catga.Messaging.Values;

/// <summary>Thrown if a type cannot read all of the JSON that another release of the application has written.</summary>
/// <remarks>The message contains the names of types and members, but no content.</remarks>
/// <param name="type">The type whose conversion would make the value readable.</param>
/// <param name="problem">One or more sentences that name the members.</param>
/// <param name="cause">The exception of the serializer or of a conversion, if any.</param>
internal sealed class UnreadableValueException(Type type, string problem, Exception? cause = null) : JsonException(
    $"This release of {TypeNames.Of(type)} cannot read the value. {problem} Deploy a release that can, or convert the "
    + $"value with AddConversion<{TypeNames.Of(type)}>().",
    cause)
{
    /// <summary>Returns this exception, also if it is the cause of an undeliverable message; otherwise null.</summary>
    internal static UnreadableValueException? In(Exception? failure) =>
        (failure is UndeliverableMessageException ? failure.InnerException : failure) as UnreadableValueException;
}
