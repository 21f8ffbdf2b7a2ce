using Catga.EntityFrameworkCore.Tests.Databases;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.EntityFrameworkCore.Tests.Transactions;

/// <summary>If code of the application runs during a save, messages travel with the commit.</summary>
public sealed class PostgresCommitTests(TestServers servers) : PostgresInsertContract(servers, new Audit())
{
    private sealed class Audit : SaveChangesInterceptor;
}
