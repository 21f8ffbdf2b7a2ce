using Catga.Dashboard.Tests.Browsers;
using Catga.TestKit.Databases;
using Catga.TestKit.Processes;

[assembly: AssemblyFixture(typeof(SharedBrowser))]
[assembly: AssemblyFixture(typeof(DatabaseServersFixture))]
[assembly: AssemblyFixture(typeof(UserFolderRedirect))]
