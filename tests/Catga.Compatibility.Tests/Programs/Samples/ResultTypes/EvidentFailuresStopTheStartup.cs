// Responses that describe a failure stop the startup. Those that only look similar, and declared ones, do not.
// Uses: Ledger
using OneOf;

string refusal = (await Assert.ThrowsAsync<InvalidOperationException>(() => Ledger.StartAsync(NewSqlite()))).Message;

foreach (string command in (string[])["Debit", "Reserve", "Ship", "Import", "Invite", "Cancel", "Refund", "Return", "Reorder", "Answer"])
    Assert.Matches($@"CATGA7111: [^\n]*\b{command} \(", refusal);
foreach (string command in (string[])["Charge", "Chat", "Scan", "Save", "Try", "Draw"])
    Assert.DoesNotContain($"{command} (", refusal);

record ServiceResponse<T>(bool Success, string Message, T Data);

record Reservation(bool IsSuccess, string[] ValidationErrors);

record ValidationError(string Field);

record Posted(string Message);

record ScanReport(bool HasErrors, int Files);

record Attempt(bool Succeeded, string Card);

union Canceled(int, ValidationError);

record Cancel : ICommand<Canceled>;

union Returned(string, Canceled);

closed record Stock;

sealed record Reordered : Stock;

sealed record OutOfStockError : Stock;

closed record Shape;

sealed record Circle : Shape;

record Refund : ICommand<Canceled?>;

record Return : ICommand<Returned>;

record Reorder : ICommand<Stock>;

record Answer : ICommand<OneOf<Microsoft.AspNetCore.Http.HttpResults.Ok<string>, ValidationError>>;

record Draw : ICommand<Shape>;

record Debit : ICommand<ServiceResponse<int>>;

record Reserve : ICommand<Reservation>;

record Ship : ICommand<OneOf<int, ValidationError>>;

record Import : ICommand<OneOf<int, IOException>>;

record Invite : ICommand<OneOf<int, List<ValidationError>>>;

[RecognizeResultType(false)]
record Charge : ICommand<ServiceResponse<int>>;

record Chat : ICommand<Posted>;

record Scan : ICommand<ScanReport>;

record Save : ICommand<OneOf<int, Posted>>;

record Try : ICommand<Attempt>;

abstract class Unused<TCommand, TResponse> : IRequestHandler<TCommand, TResponse>
    where TCommand : ICommand<TResponse>
{
    public ValueTask<CatgaResult<TResponse>> HandleAsync(TCommand request, CancellationToken cancellationToken) => throw new NotSupportedException();
}

class CancelHandler : Unused<Cancel, Canceled>;

class RefundHandler : Unused<Refund, Canceled?>;

class ReturnHandler : Unused<Return, Returned>;

class ReorderHandler : Unused<Reorder, Stock>;

class AnswerHandler : Unused<Answer, OneOf<Microsoft.AspNetCore.Http.HttpResults.Ok<string>, ValidationError>>;

class DrawHandler : Unused<Draw, Shape>;

class DebitHandler : Unused<Debit, ServiceResponse<int>>;

class ReserveHandler : Unused<Reserve, Reservation>;

class ShipHandler : Unused<Ship, OneOf<int, ValidationError>>;

class ImportHandler : Unused<Import, OneOf<int, IOException>>;

class InviteHandler : Unused<Invite, OneOf<int, List<ValidationError>>>;

class ChargeHandler : Unused<Charge, ServiceResponse<int>>;

class ChatHandler : Unused<Chat, Posted>;

class ScanHandler : Unused<Scan, ScanReport>;

class SaveHandler : Unused<Save, OneOf<int, Posted>>;

class TryHandler : Unused<Try, Attempt>;
