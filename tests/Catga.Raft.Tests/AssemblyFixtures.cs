using Catga.TestKit.Processes;

[assembly: AssemblyFixture(typeof(UserFolderRedirect))]
