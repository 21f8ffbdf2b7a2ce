using Catga.EntityFrameworkCore;
using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Catga.Cluster.Database.Tests.Notes;

/// <summary>Adds the tables for enqueued commands to <see cref="NoteContext"/>.</summary>
internal sealed class CommandQueueModelCustomizer(ModelCustomizerDependencies dependencies) : RelationalModelCustomizer(dependencies)
{
    public override void Customize(ModelBuilder modelBuilder, DbContext context)
    {
        base.Customize(modelBuilder, context);
        modelBuilder.AddCatgaWork();
    }

    internal static void Apply(DbContextOptionsBuilder options) => options.ReplaceService<IModelCustomizer, CommandQueueModelCustomizer>();

    /// <summary>Creates a database with all tables, and returns its connection string.</summary>
    internal static async Task<string> CreateAsync(DatabaseServersFixture servers, DatabaseKind kind)
    {
        string connection = NoteContext.NewConnection(servers, kind);
        DbContextOptionsBuilder<NoteContext> options = new();
        Apply(options);
        NoteContext.Connect(options, kind, connection);
        await using NoteContext database = new(options.Options);
        await database.Database.EnsureCreatedAsync();
        return connection;
    }
}
