// The program gets AddMessageReceiver from a dependency of the only package that it references.
// Release: 19c72f5
// Package: Catga.Jobs
using Catga.Cluster;

Assert.Contains(new ServiceCollection().AddMessageReceiver(), service => service.ServiceType == typeof(IMessageReceiver));
