# A GitLab job: include it from .gitlab-ci.yml of a repository that keeps scenarios.
#
#   include: docs/ci/gitlab.yml
#
# A merge request is judged by what was found before, by a minute of search, and by a comparison with
# the design as it was. A scheduled pipeline searches for an hour, each time elsewhere.
# New findings lie beside $FINDINGS: move them there to keep them.
failover:
  image: rust:1-bookworm
  timeout: 90m
  variables:
    DESIGN: scenarios/fuzz/hdfs-ha.toml   # what is searched; without faults of its own
    FINDINGS: tests/findings              # what was found before; may be missing
    DISASTER: builtin/disasters/process-kill.toml   # under which it is compared
    HADR_GIT: ""                          # where hadr comes from, unless this is its own repository
    GIT_DEPTH: 0
    CARGO_HOME: $CI_PROJECT_DIR/.cargo
  cache:
    key: hadr
    # Without its two records cargo takes the cached program for somebody else's, and fails.
    paths: [.cargo/registry, .cargo/bin, .cargo/.crates.toml, .cargo/.crates2.json]
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_PIPELINE_SOURCE == "schedule"
    - if: $CI_PIPELINE_SOURCE == "web"
  script:
    - export PATH="$CARGO_HOME/bin:$PATH"
    - if [ -n "$HADR_GIT" ]; then from="--git $HADR_GIT"; else from="--path ."; fi
    - cargo install --locked $from
    - if [ -d "$FINDINGS" ]; then hadr replay "$FINDINGS"; fi
    - if [ "$CI_PIPELINE_SOURCE" = schedule ]; then time=60m seed=$(date +%Y%m%d); else time=60s seed=0; fi
    - hadr fuzz "$DESIGN" --time $time --seed $seed --out "$FINDINGS-new" --junit junit.xml
    - |
      if [ -n "$CI_MERGE_REQUEST_DIFF_BASE_SHA" ]; then
        git worktree add --detach before "$CI_MERGE_REQUEST_DIFF_BASE_SHA"
        if [ -f "before/$DESIGN" ]; then
          hadr compare "$DESIGN" "$DISASTER" \
            --baseline "before/$DESIGN" --fail-if-worse rto_p95,rpo --runs 200 --out comparison
        fi
      fi
  artifacts:
    when: always
    paths: [$FINDINGS-new, comparison]
    reports:
      junit: junit.xml
