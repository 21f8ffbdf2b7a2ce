using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Catga.Cluster.Analyzers;

/// <summary>CATGA107: code in a transaction sends a command that a follower forwards to the leader.</summary>
/// <remarks>The analyzer reports only what is certain. CATGA7907 reports the other cases at run time.</remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class ForwardInTransactionAnalyzer() : ClusterAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        ClusterDiagnosticIds.ForwardInTransaction,
        "A forwarded command is sent in a transaction",
        "'{0}' joins this transaction on the leader, but commits separately when a follower forwards it. {1}, enqueue "
            + "the command, or send it after the commit.",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "A rollback on a follower does not undo the changes that the command has made on the leader.",
        helpLinkUri: ClusterDiagnosticIds.Pages + ClusterDiagnosticIds.ForwardInTransaction + ".md",
        customTags: WellKnownDiagnosticTags.CompilationEnd);

    protected override void Start(CompilationStartAnalysisContext start, ClusterSymbols symbols)
    {
        // A test project sets up many applications, so its calls do not show which one a handler belongs to.
        if (ForgottenCallAnalyzer.IsTestProject(start.Options))
            return;

        HandlerRegistrationCollector registrations = new(start.Compilation, symbols);
        ConcurrentQueue<CommandSendCall> sends = new();
        start.RegisterOperationAction(
            each =>
            {
                registrations.Record(each.Operation);
                if (each.Operation is IInvocationOperation call
                    && CommandSendCall.From(call, each.ContainingSymbol) is { } send)
                {
                    sends.Enqueue(send);
                }
            },
            OperationKind.Invocation,
            OperationKind.TypeOf);
        start.RegisterCompilationEndAction(end =>
        {
            foreach (CommandSendCall send in sends)
            {
                if (FindRemedy(send, registrations) is { } remedy)
                    end.ReportDiagnostic(Diagnostic.Create(Rule, send.Location, send.Command.Name, remedy));
            }
        });
    }

    /// <summary>Returns the first remedy to suggest; null if the send is correct, or may be correct.</summary>
    private static string? FindRemedy(CommandSendCall send, HandlerRegistrationCollector registrations)
    {
        bool isInTransaction = (send.Message is { } message && registrations.IsTransactional(send.Sender, message))
            || (send.Context is { } context && registrations.IsContextOfCommands(context));
        if (!isInTransaction || registrations.MayRunOnlyOnLeader(send.Sender, send.Message)
            || !registrations.IsForwardedAndTransactional(send.Command))
        {
            return null;
        }

        return send.Message is null
            ? "Move the transaction into a handler with [ForwardToLeader]"
            : $"Add [ForwardToLeader] to '{send.Sender.Name}'";
    }
}
