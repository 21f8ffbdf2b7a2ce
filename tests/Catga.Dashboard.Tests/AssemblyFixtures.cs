using Catga.TestKit.Browsers;

[assembly: AssemblyFixture(typeof(Browser))]
