using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Time.Testing;

namespace Catga.Jobs.Tests.Commands.Applications;

/// <summary>Each test has its own account, which decides what the handlers do and records what they saw.</summary>
internal sealed class ScriptedTestAccount
{
    /// <summary>The largest amount that <see cref="LimitBehavior{TRequest, TResponse}"/> allows.</summary>
    internal const int Limit = 500;

    private readonly ConcurrentQueue<Call> _calls = new();
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _canceled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _mayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal string Name { get; } = $"{Guid.NewGuid():N}";

    internal IReadOnlyList<Call> Calls => [.. _calls];

    internal FakeTimeProvider TimeoutClock { get; } = new();

    internal Task Begun => _begun.Task;

    /// <summary>Completes when the token of a waiting handler is canceled.</summary>
    internal Task Canceled => _canceled.Task;

    /// <summary>Returns the error of a call, or throws its exception. The argument counts the calls from 1.</summary>
    internal Func<int, CatgaError?> Answer { get; set; } = static _ => null;

    /// <summary>The number of initial calls that block until they are canceled or <see cref="LetEnd"/> is called.</summary>
    internal int WaitingCalls { get; set; }

    /// <summary>Whether a waiting call succeeds when it is canceled.</summary>
    internal bool IgnoresCancellation { get; set; }

    internal void LetEnd() => _mayEnd.TrySetResult();

    internal async Task<CatgaError?> RunAsync(Call call, CancellationToken cancellationToken)
    {
        _calls.Enqueue(call);
        int number = _calls.Count;
        _begun.TrySetResult();
        try
        {
            if (number <= WaitingCalls)
                await _mayEnd.Task.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            _canceled.TrySetResult();
            if (!IgnoresCancellation)
                throw;
        }

        return Answer(number);
    }
}

/// <summary>The caller context that one handler call observed.</summary>
/// <param name="User">The user of the HTTP context.</param>
/// <param name="UserMember">The member with <c>[FromUserClaim]</c>.</param>
/// <param name="Tenant">The tenant in the scoped service.</param>
/// <param name="TenantHeader">The tenant in the propagated headers.</param>
/// <param name="Trace">The current trace.</param>
internal sealed record Call(string? User, string? UserMember, string? Tenant, string? TenantHeader, ActivityTraceId? Trace);

/// <summary>The accounts, which all nodes share.</summary>
internal sealed class Accounts
{
    private readonly ConcurrentDictionary<string, ScriptedTestAccount> _all = new(StringComparer.Ordinal);

    internal ScriptedTestAccount this[string name] => _all[name];

    internal ScriptedTestAccount Open()
    {
        ScriptedTestAccount account = new();
        return _all[account.Name] = account;
    }
}
