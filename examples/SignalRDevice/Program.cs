using Microsoft.AspNetCore.SignalR.Client;
using SignalRDevice;

if (args is not [var server, var login])
{
    await Console.Error.WriteLineAsync("Pass a server and a login, such as: http://localhost:5002 acme/door");
    return 2;
}

await using HubConnection connection = new HubConnectionBuilder()
    .WithUrl($"{server}/hubs/devices", options => options.Headers["X-Demo-Login"] = login)
    .WithAutomaticReconnect(new EndlessRetryPolicy())
    .Build();
connection.On("Unlock", (string user) => $"{login} was unlocked by {user}");

TaskCompletionSource closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
connection.Closed += _ => Task.FromResult(closed.TrySetResult());
connection.Reconnecting += _ => Console.Out.WriteLineAsync("The device is reconnecting.");

// The retry policy does not apply to the first connection.
while (true)
{
    try
    {
        await connection.StartAsync();
        break;
    }
    catch (Exception failure)
    {
        Console.WriteLine($"The device could not connect. {failure.Message}");
        await Task.Delay(EndlessRetryPolicy.NextDelay());
    }
}

Console.WriteLine("The device is connected.");
await closed.Task;
Console.WriteLine("The server has closed the connection for good. Another device probably has the same login.");
return 1;
