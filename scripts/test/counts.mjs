/**
 * Returns the test counts of one jest run. A test file that fails to load counts as one failure, and so does a run that
 * produces no report.
 */
export function countTests(report) {
  if (!report) return { passed: 0, failed: 1, skipped: 0 };
  return {
    passed: report.numPassedTests,
    failed: report.numFailedTests + report.numRuntimeErrorTestSuites,
    skipped: report.numPendingTests + report.numTodoTests,
  };
}

/** Formats the last line of a test run's output, which other tools parse. */
export function formatCounts({ passed, failed, skipped }) {
  return `${passed} passed, ${failed} failed, ${skipped} skipped`;
}

/** Checks that at least one test passed and none failed. */
export function isGreen({ passed, failed }) {
  return passed > 0 && failed === 0;
}
