using System.Data.Common;

namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>The statements of a database through which processes can wake each other.</summary>
internal interface INotifications
{
    string Notify(string channel, string payload);

    string Listen(string channel);

    /// <summary>The number by which a notification names the session of an open connection as its sender.</summary>
    int SessionOf(DbConnection connection);

    /// <summary>Passes on the channel, the payload and the sender of each notification, until none comes.</summary>
    Task ReceiveAsync(
        DbConnection connection,
        Action<string, string, int> receive,
        TimeSpan longestSilence,
        CancellationToken cancellationToken);
}
