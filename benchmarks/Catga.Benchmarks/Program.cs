using BenchmarkDotNet.Reports;
using BenchmarkDotNet.Running;
using Catga.Benchmarks.Reporting;

// "eng/bench mediator" runs this program with --quick or options of BenchmarkDotNet, such as --filter '*Scope*'.
if (args is ["--alternate"])
{
    Alternation.Run();
    return 0;
}

bool isQuick = args.Contains("--quick");
string[] arguments = [.. args.Where(argument => argument != "--quick")];
if (arguments.Length == 0)
    arguments = ["--filter", "*"];

IEnumerable<Summary> summaries = BenchmarkSwitcher.FromAssembly(typeof(Program).Assembly)
    .Run(arguments, BenchmarkSettings.Create(isQuick));
return ResultTable.Write(summaries) ? 0 : 1;
