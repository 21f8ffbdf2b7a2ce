# The part of eng/faults that finds the test projects which a change can affect. It runs in the root of the repository.

# Prints the folders of the projects and files that the project in a folder references directly.
references_of() {
    local pattern path
    grep -qs '<UsesCatga>true' "$1"/*.csproj && printf '%s\n' src/Catga src/Catga.SourceGen
    grep -hsoE '[";]\.\./[^";]+' "$1"/*.csproj | while read -r pattern; do
        compgen -G "$1/${pattern:1}" | while read -r path; do realpath --relative-to=. "$(dirname "$path")"; done
    done
}

# Prints a folder, and all folders that it depends on.
dependencies_of() {
    local folder next pending=("$1")
    local -A seen=()
    while [ ${#pending[@]} -gt 0 ]; do
        folder=${pending[0]} pending=("${pending[@]:1}")
        [ -z "${seen[$folder]:-}" ] || continue
        seen[$folder]=1
        echo "$folder"
        while read -r next; do pending+=("$next"); done < <(references_of "$folder")
    done
}

# Prints the test projects that the changes since a commit can affect, including uncommitted changes. Documents and
# benchmarks affect none. A file that belongs to no project, such as Directory.Packages.props, affects all.
projects_affected_since() {
    local project changes
    changes=$({ git diff --name-only --no-renames "$1" --; git ls-files --others --exclude-standard; } |
        grep -vE '^(docs|benchmarks|\.github)/|\.md$')
    [ -n "$changes" ] || return 0

    for project in tests/*.Tests; do
        if grep -qvE '^(src|examples|templates|tests)/[^/]+/' <<< "$changes" ||
            grep -qf <({ dependencies_of "$project"; echo tests/Catga.TestKit; } | sed 's|.*|^&/|') <<< "$changes"; then
            basename "$project"
        fi
    done
}
