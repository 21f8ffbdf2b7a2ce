namespace Catga.Messaging.Values;

/// <summary>The purpose of a value, which decides what happens to a member that the reading type lacks.</summary>
internal enum ValueRole
{
    /// <summary>A command or an event. A handler would act without the member, so the value is unreadable.</summary>
    Message,

    /// <summary>The work is done, so the member is skipped, unless another one is missing, as after a rename.</summary>
    Response,

    /// <summary>A value of the replicated store. The member is skipped, and a write keeps it.</summary>
    Stored,
}
