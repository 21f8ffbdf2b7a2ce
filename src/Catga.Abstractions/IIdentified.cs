namespace Catga;

/// <summary>A message that has an ID, so that Catga can detect duplicates.</summary>
/// <remarks>
/// The sender chooses the ID once and uses the same ID for every retry. <c>[HandledOnce]</c> requires this interface.
/// <c>Guid.CreateVersion7()</c> creates suitable IDs.
/// </remarks>
public interface IIdentified
{
    /// <summary>The ID. It is unique among the messages of this type and never <see cref="Guid.Empty"/>.</summary>
    Guid MessageId { get; }

    /// <summary>Whether the sender may resend the message with the same ID.</summary>
    /// <value>
    /// Default: true. False if the sender supplied no ID and one was generated for this message only. In that case,
    /// <c>[HandledOnce]</c> records nothing.
    /// </value>
    bool MayBeRepeated => true;
}
