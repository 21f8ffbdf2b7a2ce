using Catga.TestKit.Network;
using Catga.TestKit.Processes;

[assembly: AssemblyFixture(typeof(ReplyDelays))]
[assembly: AssemblyFixture(typeof(UserFolderRedirect))]
