namespace Catga;

/// <summary>
/// The messaging and hosting rules that differ between applications. All apply in the recommended setup.
/// </summary>
/// <param name="AreChosen">The program has said which defaults it wants.</param>
/// <param name="RefusesUnknownSettings">A misspelled or unreadable setting fails startup.</param>
/// <param name="RefusesLateSuccesses">A success after the cancellation of a message counts as interrupted.</param>
/// <param name="KeepsStackTraces">The error of a failed delivery has its handler and its stack trace.</param>
/// <param name="HasJitter">The backoff of the outbox has jitter.</param>
/// <param name="ListsFailedEvents">A test that waits for the background work also gets the failed events.</param>
/// <param name="EventsGetTransactions">Each event handler has its own scope and transaction.</param>
/// <param name="EventsSkipDecorator">Delivered events do not pass through the application's own mediator.</param>
/// <param name="TrustsEventAttributes">The attributes of a class apply to its events, without a second guess.</param>
/// <param name="QueuesMarkedEvents"><c>[Background]</c> applies to each event of its class.</param>
/// <param name="RefusesChangedValues">A value that its own type changes while it is read cannot be sent.</param>
/// <param name="RefusesDoubtfulContent">Another sender's content must fit, under the names of our members.</param>
/// <param name="PrefersUtc">Each time in another sender's content arrives in UTC.</param>
/// <param name="ChecksDerivedTypes">Received values of derived types are checked too.</param>
/// <param name="RefusesAmbiguousValues">An HTTP request with a value that can be misread gets 400.</param>
/// <param name="RefusesUnreadableMembers">A member that fails each HTTP request stops the mapping.</param>
/// <param name="RefusesUnboundMembers">A member that is probably bound by mistake stops the mapping.</param>
/// <param name="KeepsEndpointProtection">A handler's attribute lifts no protection of its endpoint.</param>
/// <param name="ReadsIdempotencyKey">A mapped command gets its id from the header.</param>
/// <param name="LeavesHealthToApplication">The application's own health route answers before ours.</param>
/// <param name="RunsAloneWithoutServer">A node without other members needs no web server.</param>
/// <param name="TrustsExchangeNames">The names of exchanges need no comparison with those of earlier releases.</param>
/// <param name="MayShareQueue">The applications of one service can read one queue of the broker.</param>
/// <param name="AlwaysSharesQueue">They do so even if they have no handler in common.</param>
internal sealed record CoreDefaults(
    bool AreChosen, bool RefusesUnknownSettings, bool RefusesLateSuccesses, bool KeepsStackTraces, bool HasJitter,
    bool ListsFailedEvents, bool EventsGetTransactions, bool EventsSkipDecorator, bool TrustsEventAttributes,
    bool QueuesMarkedEvents, bool RefusesChangedValues, bool RefusesDoubtfulContent, bool PrefersUtc,
    bool ChecksDerivedTypes, bool RefusesAmbiguousValues, bool RefusesUnreadableMembers, bool RefusesUnboundMembers,
    bool KeepsEndpointProtection, bool ReadsIdempotencyKey, bool LeavesHealthToApplication, bool RunsAloneWithoutServer,
    bool TrustsExchangeNames, bool MayShareQueue, bool AlwaysSharesQueue);
