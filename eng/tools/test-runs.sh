# Builds eng/TestRunner for eng/test and eng/faults, which run in the root of the repository. The functions are its
# individual steps. They write to the folder in the variable "reports".
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
test_runner=eng/TestRunner/bin/Debug/net11.0/TestRunner.dll

if ! build_output=$(dotnet build eng/TestRunner --configuration Debug --verbosity quiet -nodeReuse:false 2>&1); then
    echo "$build_output"
    echo "The test runner did not build. It needs the .NET SDK in global.json: https://dotnet.microsoft.com/download"
    echo "0 passed, 0 failed, 0 skipped"
    exit 1
fi

# Builds some projects of the folder tests, and what they reference.
build_projects() { dotnet exec "$test_runner" --step build "${reports:?}" "$@"; }

# Runs some tests of a project, and prints their totals: PHASE PROJECT [OPTIONS OF XUNIT]
run_project() { dotnet exec "$test_runner" --step run "${reports:?}" "$@"; }

# Prints the totals of all projects, and ends the script with the exit code of the run.
finish() { exec dotnet exec "$test_runner" --step summarize "${reports:?}"; }
