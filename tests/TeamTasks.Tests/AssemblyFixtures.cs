using Catga.Dashboard.Tests.Browsers;
using Catga.TestKit.Databases;
using Catga.TestKit.Processes;

[assembly: AssemblyFixture(typeof(Browser))]
[assembly: AssemblyFixture(typeof(TestServers))]
[assembly: AssemblyFixture(typeof(UserFolder))]
