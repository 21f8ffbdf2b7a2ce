using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>A statement for a batch, with its values. It belongs to no connection, and can be sent again.</summary>
/// <param name="Text">The text, in which the values have numbers.</param>
/// <param name="Values">The values, with the type of their column if they have one.</param>
internal sealed record Statement(string Text, params (RelationalTypeMapping? Type, object? Value)[] Values)
{
    /// <summary>Creates a batch on the connection of a context.</summary>
    internal static DbBatch CreateBatch(DbContext context, IEnumerable<Statement> statements)
    {
        DbConnection connection = context.Database.GetDbConnection();
        using DbCommand parameters = connection.CreateCommand();
        DbBatch batch = connection.CreateBatch();
        batch.Timeout = context.Database.GetCommandTimeout() ?? parameters.CommandTimeout;
        foreach (Statement statement in statements)
        {
            DbBatchCommand command = batch.CreateBatchCommand();
            command.CommandText = statement.Text;
            statement.AddValues(command.Parameters, parameters);
            batch.BatchCommands.Add(command);
        }

        return batch;
    }

    /// <summary>Creates a command that sends this statement alone.</summary>
    internal DbCommand CreateCommand(DbContext context)
    {
        DbCommand command = context.Database.GetDbConnection().CreateCommand();
        command.CommandText = Text;
        command.CommandTimeout = context.Database.GetCommandTimeout() ?? command.CommandTimeout;
        AddValues(command.Parameters, command);
        return command;
    }

    private void AddValues(DbParameterCollection parameters, DbCommand factory)
    {
        foreach ((RelationalTypeMapping? type, object? value) in Values)
        {
            DbParameter parameter = type?.CreateParameter(factory, "", value) ?? factory.CreateParameter();
            if (type is null)
                parameter.Value = value;
            parameters.Add(parameter);
        }
    }
}
