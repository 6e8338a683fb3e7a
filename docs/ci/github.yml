# A GitHub Actions workflow: put it into .github/workflows/ of a repository that keeps scenarios.
#
# A pull request is judged by what was found before, by a minute of search, and by a comparison with
# the design as it was. Findings become annotations of the scenario, alerts of code scanning and a part
# of the job's summary. At night the search goes on for longer, each night elsewhere.
# New findings lie beside $FINDINGS: move them there to keep them.
name: failover

on:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

env:
  DESIGN: scenarios/fuzz/hdfs-ha.toml   # what is searched; without faults of its own
  FINDINGS: tests/findings              # what was found before; may be missing
  DISASTER: builtin/disasters/process-kill.toml   # under which it is compared
  HADR_GIT: ""                          # where hadr comes from, unless this is its own repository

permissions:
  contents: read
  security-events: write

jobs:
  failover:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0

      - uses: actions/cache@v5
        with:
          path: |
            ~/.cargo/registry
            ~/.cargo/bin/hadr
            ~/.cargo/.crates.toml
            ~/.cargo/.crates2.json
          key: hadr-${{ hashFiles('Cargo.lock', 'src/**') }}

      - name: Install
        run: |
          if [ -z "$HADR_GIT" ] && command -v hadr; then exit 0; fi   # cargo knows a newer revision
          if [ -n "$HADR_GIT" ]; then from=(--git "$HADR_GIT"); else from=(--path .); fi
          cargo install --locked "${from[@]}"

      - name: What was found before stays mended
        run: |
          if [ -d "$FINDINGS" ]; then hadr replay "$FINDINGS"; fi

      - name: A minute of search
        if: github.event_name != 'schedule'
        run: hadr fuzz "$DESIGN" --time 60s --out "$FINDINGS-new" --junit junit.xml --sarif hadr.sarif

      - name: A night of search
        if: github.event_name == 'schedule'
        run: hadr fuzz "$DESIGN" --time 60m --seed "$(date +%Y%m%d)" --out "$FINDINGS-new" --junit junit.xml --sarif hadr.sarif

      - name: Not worse than before
        if: github.event_name == 'pull_request'
        run: |
          git worktree add --detach before "origin/${GITHUB_BASE_REF:-main}"
          if [ ! -f "before/$DESIGN" ]; then exit 0; fi
          hadr compare "$DESIGN" "$DISASTER" \
            --baseline "before/$DESIGN" --fail-if-worse rto_p95,rpo --runs 200 --out comparison

      - uses: github/codeql-action/upload-sarif@v4
        if: always() && hashFiles('hadr.sarif') != ''
        with:
          sarif_file: hadr.sarif

      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: failover
          path: |
            ${{ env.FINDINGS }}-new
            comparison
            junit.xml
