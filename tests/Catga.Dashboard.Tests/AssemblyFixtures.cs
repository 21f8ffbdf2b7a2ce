using Catga.Dashboard.Tests.Browsers;

[assembly: AssemblyFixture(typeof(SharedBrowser))]
