// Counts the queries of a context, for the programs with the comment "Uses: Queries".
using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

class Queries : DbCommandInterceptor
{
    private readonly ConcurrentQueue<(DbContext? Context, string Text)> _sent = new();

    public int Count(DbContext context) =>
        _sent.Count(each => each.Context == context && each.Text.StartsWith("SELECT") && !each.Text.Contains("Catga"));

    public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command, CommandEventData sent, InterceptionResult<DbDataReader> result, CancellationToken cancellationToken)
    {
        _sent.Enqueue((sent.Context, command.CommandText));
        return new(result);
    }
}
