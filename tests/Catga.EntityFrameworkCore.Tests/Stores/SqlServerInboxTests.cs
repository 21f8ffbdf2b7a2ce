using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.Inbox;
using Catga.TestKit.Databases;
using Catga.Tests.Inbox;

namespace Catga.EntityFrameworkCore.Tests.Stores;

public sealed class SqlServerInboxTests(TestServers servers)
    : InboxStoreContract(TestDatabase.Create(servers, DatabaseKind.SqlServer).Get<IInboxStore>());
