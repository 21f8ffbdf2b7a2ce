# What eng/test and eng/faults share: they build projects, run their tests and sum up the reports. Both run in the root
# of the repository, and set the variable "reports" to the folder for their reports before they read this file.
: "${reports:?}"
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1

# Builds a solution. Without -nodeReuse:false, build servers would continue to run, and a CI job would wait for them.
build() {
    echo "Restoring and building."
    DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 \
        dotnet build "$1" --configuration Release --verbosity quiet -nodeReuse:false
}

# Builds some projects of the folder tests, and what they reference.
build_projects() {
    local project list=
    for project in "$@"; do list+="${list:+, }\"tests/$project/$project.csproj\""; done
    echo "{ \"solution\": { \"path\": \"../../Catga.sln\", \"projects\": [$list] } }" > "$reports/tests.slnf"
    build "$reports/tests.slnf"
}

# Runs some tests of a project, and prints their numbers: PHASE PROJECT [OPTIONS OF THE TEST RUNNER]
# The runner sees the trait of a single row of a theory only with -preEnumerateTheories.
run_project() {
    local name=$2.$1 project=$2 passed failed skipped
    shift 2
    local report=$reports/$name.xml log=$reports/$name.log started=$SECONDS
    # The tests start hundreds of short-lived processes. The runtime would optimize their code and protect its memory,
    # which takes a third of their processor time, and no process lives long enough to benefit. The delay is a
    # hexadecimal number of milliseconds, about 17 minutes. Idle threads also use the processor before they sleep.
    DOTNET_TieredPGO=0 DOTNET_TC_CallCountingDelayMs=100000 DOTNET_EnableWriteXorExecute=0 \
        DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 dotnet exec "tests/$project/bin/Release/net10.0/$project.dll" \
        -noLogo -noColor -noAutoReporters -preEnumerateTheories -xml "$report" "$@" < /dev/null > "$log" 2>&1
    local exit_code=$?
    # A project that ends without a complete report counts as failed.
    if ! grep -q '<assembly ' "$report" 2> /dev/null || { [ "$exit_code" -ne 0 ] && ! has_failures "$report"; }; then
        echo "$project ended with exit code $exit_code and without a complete report." > "$reports/$name.died"
        tail -n 100 "$log" "$reports/$name.died"
        return
    fi

    read -r passed failed skipped < <(counts_of "$report")
    [ $((passed + failed + skipped)) -gt 0 ] || return 0
    [ "$failed" -eq 0 ] || tail -n 300 "$log"
    printf '  %-32s %4d passed, %d failed, %d skipped, in %d s\n' \
        "$project" "$passed" "$failed" "$skipped" $((SECONDS - started))
}

has_failures() { counts_of "$1" | awk '{ exit $2 == 0 }'; }

# Prints the numbers of passed, failed and skipped tests in one report. An error outside a test counts as a failure.
counts_of() {
    grep -o '<assembly [^>]*>' "$1" | tr ' ' '\n' | awk -F '"' '
        /^passed=/ { passed += $2 } /^failed=/ { failed += $2 } /^errors=/ { failed += $2 } /^skipped=/ { skipped += $2 }
        END { print passed + 0, failed + 0, skipped + 0 }'
}

# Prints the tests of one report that have a result, Skip or Fail. A tab and the start of the reason follow.
tests_of() {
    tr '\n' ' ' < "$1" | awk '{ gsub(/<test /, "\n<test "); print }' | awk -v result="result=\"$2\"" 'index($0, result) {
        match($0, / name="[^"]*"/)
        line = substr($0, RSTART + 7, RLENGTH - 8) "\t"
        match($0, /<(reason|message)>/)
        reason = substr($0, RSTART + RLENGTH)
        sub(/<\/(reason|message)>.*$/, "", reason); sub(/^<!\[CDATA\[/, "", reason); sub(/\]\]>$/, "", reason)
        line = line substr(reason, 1, 800)
        gsub(/&lt;/, "<", line); gsub(/&gt;/, ">", line); gsub(/&quot;/, "\"", line); gsub(/&amp;/, "\\&", line)
        print "  " line
    }'
}

# Prints each reason for skipping once, with the number of its tests in each project.
list_skipped() {
    local report name
    for report in "$reports"/*.xml; do
        name=$(basename "$report" .xml)
        tests_of "$report" Skip |
            awk -F '\t' -v project="${name%.*}" '{ sub(/\. eng\/install servers .*/, ".", $2); print $2 "\t" project }'
    done | LC_ALL=C sort | uniq -c | awk -F '\t' '{
        count = $1 + 0; sub(/^ *[0-9]+ /, "", $1)
        if (NR == 1 || $1 != reason) printf "%s  %s\n    ", (NR > 1 ? "\n" : ""), (reason = $1); else printf ", "
        printf "%d in %s", count, $2
    } END { print "" }'
}

# Prints the sum of all projects and ends the script with the right exit code.
finish() {
    local passed=0 failed=0 skipped=0 report died p f s
    for report in "$reports"/*.xml; do
        [ -e "$report" ] || continue
        read -r p f s < <(counts_of "$report")
        passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
    done
    for died in "$reports"/*.died; do
        [ -e "$died" ] || continue
        cat "$died"
        failed=$((failed + 1))
    done

    # A CI service may show only the end of the output.
    local exit_code=0
    if [ "$failed" -gt 0 ]; then
        echo "Failed:"
        for report in "$reports"/*.xml; do [ ! -e "$report" ] || tests_of "$report" Fail; done
        exit_code=1
    fi
    if [ "$skipped" -gt 0 ]; then
        echo "Skipped ($reports/skipped.txt names each test; eng/install servers installs the servers):"
        for report in "$reports"/*.xml; do tests_of "$report" Skip; done > "$reports/skipped.txt"
        list_skipped
        if [ "${CATGA_SDK_ONLY:-}" = true ]; then
            echo 'A test of the first tier can need only the SDK. Give any other test the trait Suite=Full.'
            exit_code=1
        elif [ "${CI:-}" = true ]; then
            echo "With CI=true, a skipped test counts as a failure."
            exit_code=1
        fi
    fi
    if [ $((passed + failed)) -eq 0 ]; then
        echo "No test ran."
        exit_code=1
    fi
    echo "$passed passed, $failed failed, $skipped skipped"
    exit "$exit_code"
}
