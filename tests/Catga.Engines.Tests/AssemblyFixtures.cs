using Catga.TestKit.Network;

[assembly: AssemblyFixture(typeof(ReplyDelays))]
