using System.Text.Json.Serialization;
using ErrorOr;

namespace Probes;

[JsonSerializable(typeof(int))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(Reserve))]
[JsonSerializable(typeof(ErrorOr<int>))]
[JsonSerializable(typeof(Book))]
[JsonSerializable(typeof(Booking))]
[JsonSerializable(typeof(Rent))]
[JsonSerializable(typeof(Rental))]
[JsonSerializable(typeof(Account))]
[JsonSerializable(typeof(Ticket))]
[JsonSerializable(typeof(NewerTicket))]
[JsonSerializable(typeof(Wallet))]
[JsonSerializable(typeof(Import))]
[JsonSerializable(typeof(Basket))]
[JsonSerializable(typeof(Voucher))]
[JsonSerializable(typeof(Counter))]
[JsonSerializable(typeof(Animal))]
[JsonSerializable(typeof(Transfer))]
[JsonSerializable(typeof(Audit))]
[JsonSerializable(typeof(Cart))]
[JsonSerializable(typeof(Charge))]
[JsonSerializable(typeof(Refund))]
[JsonSerializable(typeof(Count))]
[JsonSerializable(typeof(Restock))]
[JsonSerializable(typeof(Ship))]
[JsonSerializable(typeof(Shipped))]
[JsonSerializable(typeof(Weigh))]
internal sealed partial class ProbeJson : JsonSerializerContext;
