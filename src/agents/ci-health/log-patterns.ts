/** Each pattern is matched against one log line, without any prefix that the CI system added. */
export interface RunnerPatterns {
  /** The group `test` captures the test's name, and the optional group `says` its failure message. */
  readonly failed?: readonly RegExp[];
  /** Patterns for lines that report a passed test. The capture group `test` contains the test's name. */
  readonly passed?: readonly RegExp[];
  /** Shows that tests have started. If no summary line follows, the log is considered truncated. */
  readonly started?: RegExp;
  readonly summary: RegExp;
  /** Captures the number of tests in a summary. @default the number before `passed` or `passing` */
  readonly count?: RegExp;
  /** Captures the number of tests that did not run but are included in the summary's `count`. */
  readonly skipped?: RegExp;
  /** Captures a total such as `collected 12 items`, which is compared with the summaries to find gaps. */
  readonly announced?: RegExp;
  /** Captures the name of a package or test program, for runners that print only one summary for each. */
  readonly part?: RegExp;
}

export const RUNNERS: Readonly<Record<string, RunnerPatterns>> = {
  go: {
    failed: [/^\s*--- FAIL: (?<test>\S+)/, /^FAIL\s+(?<test>\S+) \[(?<says>(?:build|setup) failed)\]/],
    passed: [/^\s*--- PASS: (?<test>\S+) \(/, /^ok\s+(?<test>\S+)\s+(?:[\d.]+ ?s|\(cached\))(?!.*no tests to run)/],
    started: /^=== RUN /,
    summary: /^(?:(?:ok|FAIL)\s+\S+\s+(?:[\d.]+ ?s|\(cached\)|\[)|PASS$|FAIL$)/,
    part: /^(?:ok|FAIL)\s+(\S+)\s+(?:[\d.]+ ?s|\(cached\)|\[)/,
  },
  pytest: {
    failed: [
      /^(?:FAILED|ERROR) (?<test>[^\s:]+(?:::.+?|\.py))(?: - (?<says>.*))?$/,
      /^(?<test>[^\s:]+::.+?) (?:FAILED|ERROR)\b/,
    ],
    passed: [/^(?<test>[^\s:]+::.+?) (?:PASSED|XPASS)\b/],
    started: /^=+ test session starts =+$|^[.sxXFE]+ +\[ *\d+%\]$/,
    announced: /^(?:collecting \.\.\. )?collected (\d+) items?/,
    summary: /^(?:=+ )?(?:no tests ran|\d+ [a-z ]+(?:, \d+ [a-z ]+)*) in [\d.]+ ?s/,
  },
  unittest: {
    failed: [/^(?:FAIL|ERROR): (?<test>\w+ \([\w.]+\))/],
    started: /^Ran \d+ tests? in /,
    summary: /^(?:OK|FAILED|NO TESTS RAN)(?: \([a-z ]+=.*\))?$/,
    count: /^Ran (\d+) tests? in /,
    skipped: /skipped=(\d+)/,
  },
  cargo: {
    failed: [/^test (?<test>.+?) \.\.\. FAILED/, /^\s+FAIL \[ *[\d.]+s\] (?:\(.*?\) )?(?<test>.+)$/],
    passed: [/^test (?<test>.+?) \.\.\. ok/],
    started: /^running \d+ tests?$|^\s+(?:Running (?:unittests|tests\/)|Doc-tests )/,
    announced: /^running (\d+) tests?$/,
    part: /^\s+(?:Running (?:unittests )?(?=\S+\.rs )|Doc-tests )(\S+)/,
    summary: /^test result: .* \d+ failed|^\s+Summary \[.*\] \d+ tests? run: /,
  },
  tap: {
    failed: [/^\s*not ok \d+(?: -)? (?!.*# (?:skip|todo))(?<test>.+)$/i],
    passed: [/^\s*ok \d+(?: -)? (?!.*# (?:skip|todo))(?<test>.+)$/i],
    summary: /^1\.\.\d+|^[#ℹ] (?:pass|fail|cancelled) +\d+$/,
    count: /^[#ℹ] pass +(\d+)/,
  },
  jest: {
    failed: [
      /^ {2}● (?!Console$|Test suite failed to run|.*(?:Warning|Error):?$)(?<test>.+)$/,
      /^ FAIL {2}(?<test>\S+ > .+)$/,
    ],
    started: /^ ?(?:PASS|FAIL) +\S+\.[cm]?[jt]sx?\b|^ RUN +v\d|^Test Suites: /,
    announced: /^ *Tests(?::.* (?=\d+ total$)| {2,}\d.*\((?=\d+\)$))(\d+)/,
    summary: /^ *Tests(?::.* \d+ total$| {2,}\d.*\(\d+\)$)/,
  },
  maven: {
    failed: [
      /^\[ERROR\] {2,}(?<test>[\w$.]+[.»][\w$]+):\d+ ?(?<says>.*)$/,
      // When Maven reruns a failed test, it prints the test's name on a line of its own.
      /^\[ERROR\] (?<test>[\w$]+(?:\.[\w$]+)+)$/,
    ],
    started: /^(?:\[INFO\] )?Running [\w$]+(?:\.[\w$]+)+$/,
    summary: /^(?:\[[A-Z]+\] )?Tests run: \d+, Failures: \d+, Errors: \d+/,
    count: /Tests run: (\d+), Failures: \d+, Errors: \d+, Skipped: (?!\1\b)\d+$/,
  },
  mavenBuild: {
    started: /^\[INFO\] (?:Scanning for projects| T E S T S|--- \S+:\S+ )/,
    summary: /^\[INFO\] BUILD (?:SUCCESS|FAILURE)/,
  },
  gradle: { failed: [/^(?<test>\S.* > .+) FAILED$/], summary: /^\d+ tests? completed, / },
  // Gradle does not report passing tests, so each successful test task is recorded as one passed test.
  gradleBuild: {
    passed: [
      /^> Task (?<test>\S*:(?:test|test\w*UnitTest|(?:integration|functional|unit|jvm)Test))(?: UP-TO-DATE| FROM-CACHE)?$/,
    ],
    started: /^> Task :/,
    summary: /^BUILD (?:SUCCESSFUL|FAILED) in \d/,
  },
  mocha: { summary: /^ {2}\d+ (?:passing|failing|passed|failed|flaky)(?: \(.*\))?$/ },
  ruby: {
    failed: [/^rspec \S+ # (?<test>.+)$/],
    summary: /^\d+ (?:examples?|runs?|tests?), (?:\d+ assertions?, )?\d+ failures?/,
    count: /^(\d+) (?:examples?|runs?|tests?), /,
    skipped: /(\d+) (?:pending|skips?|skipped)/,
  },
  dotnet: {
    failed: [/^ {2}Failed (?<test>.+) \[[<\d].*\]$/],
    summary: /^(?:Passed|Failed)! +- Failed: /,
    count: /^Passed! .* Passed: +(\d+)/,
  },
  phpunit: {
    summary: /^OK \(\d+ tests?, |^Tests: \d+, Assertions: /,
    count: /^(?:OK \(|Tests: )(\d+)(?: tests?)?, /,
    skipped: /Skipped: (\d+)/,
  },
  ctest: { summary: /^\d+% tests passed, \d+ tests failed/, count: /^100% tests passed.* out of (\d+)/ },
  googletest: {
    failed: [/^\[ {2}FAILED {2}\] (?<test>[\w/]+\.[\w/]+)/],
    started: /^\[ RUN {6}\] /,
    summary: /^\[ {2}PASSED {2}\] \d+ test/,
    count: /^\[ {2}PASSED {2}\] (\d+) test/,
  },
};

export const FAILURE_IN_SUMMARY =
  /\b[1-9]\d* (?:tests )?(?:failed|failing|failures?|errors?|invalid|timed out)\b|\b(?:Failures|Errors|Failed): +[1-9]|^[#ℹ] (?:fail|cancelled) +[1-9]|^FAIL|FAILED|BUILD FAILURE/;

/** Captures each count of tests by outcome in a summary line, such as the number passed and the number failed. */
export const OUTCOME_COUNT =
  /(\d+) (?:x?passed|x?failed|errors?|skipped|deselected|ignored|measured|todo|expected fail)/g;

/** Matches a summary that counts tests which passed only on a retry. */
export const RETRY_IN_SUMMARY = /\b[1-9]\d* (?:flaky|reruns?)\b|\bFlakes: [1-9]/;

export const COMPILE_ERRORS: readonly RegExp[] = [
  /^\S+\.go:\d+:\d+: |^FAIL\s+\S+ \[build failed\]|^error(?:\[E\d+\]|: could not compile)|^\[ERROR\] COMPILATION ERROR/,
  /^\S+\.\w+[:(][\d:,]+\)?(?::| -) (?:fatal )?error(?: [A-Z]+\d+)?: /,
];

/** Lines that show a failed build, whatever else the log says. */
export const BUILD_FAILURES: readonly RegExp[] = [
  ...COMPILE_ERRORS,
  // Errors from linkers and linters.
  /^vet: |^✖ \d+ problems? \([1-9]|^\S+ ?: (?:fatal )?error(?: [A-Z]+\d+)?: |^error TS\d+: /,
  /^Found [1-9]\d* errors?(?:\.$| in )|\b[1-9]\d* offenses? detected|\.{5}Failed$/,
  // Crashes
  /^(?:panic: |fatal error: |FATAL ERROR: |Fatal Python error|WARNING: DATA RACE|INTERNALERROR>|Bail out!)/,
  /^Killed$|^\*\*\* Test killed|Segmentation fault|\(core dumped\)|^!+ (?:Interrupted|KeyboardInterrupt|_pytest\.outcomes\.Exit)/,
  /^SUMMARY: \w+Sanitizer: |^==\d+==ERROR: /,
  // Test runner errors that occur outside any test
  /^ {2}[1-9]\d* (?:interrupted$|did not run$|errors? (?:was|were) not a part of any test)/,
  /^ {2}● Test suite failed to run|^ ?FAIL\s|^ *(?:Test Suites:|Test Files|Errors) +[1-9]\d* (?:failed|error)|^\s*not ok\b(?!.*# (?:SKIP|TODO|skip|todo))/,
  /^(?:FAILURES|ERRORS)!$|^Jest: .* threshold .* not met|^Test Run (?:Failed|Aborted)/,
  // Test runner output with a prefix on each line, such as one added by a monorepo tool
  /\b[1-9]\d* failed(?:,| \|) .{0,40}\d (?:passed|total)\b|\d passed[,;] [1-9]\d* failed|--- FAIL: |Tests run: \d+, Failures: (?:[1-9]|\d+, Errors: [1-9])/,
  // Build tools and CI services
  /^error: test failed|^\[ERROR\] Failed to execute goal|^rake aborted!|^ninja: build stopped|^nox > .* failed/,
  /^\s*\S+: FAIL code -?\d|^\/\/\S+ +(?:FAILED|TIMEOUT|NO STATUS)\b|^The command ".*" (?:failed and )?exited with [1-9]/,
  /^(?:BUILD FAILED|FAILURE: Build failed|Build FAILED|npm (?:ERR!|error) |make(?:\[\d+\])?: \*\*\* |\s*ELIFECYCLE )/,
  /^(?:##\[error\]|::error\b|ERROR: Job failed|Finished: (?:FAILURE|ABORTED|UNSTABLE))/,
  /^(?:exit status|.{0,60}(?:[Ee]xited|failed|completed) with (?:exit )?(?:code|status)(?: exit status)?:?) [1-9]\d*\.?$/,
];

/** An error that a passing test may also print. It counts as a failure only if no summary follows it. */
export const POSSIBLE_FAILURE =
  /^(?:(?:fatal|error|ERROR|\w*Error):? \S|\[ERROR\] \S|Traceback \(most recent call last\)|\[error\] \S|\s+ERROR\s|Terminated$)|\bFAIL(?:ED|URE)?\b/;
