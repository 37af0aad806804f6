import { relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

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

const MAX_REASON_LENGTH = 300;

/** Returns one summary line for each failed test, and for each file that failed outside a test. */
export function listFailures(report, root) {
  return (report?.testResults ?? []).flatMap(({ name, status, message, assertionResults }) => {
    const file = relative(root, name);
    const failed = assertionResults.filter((test) => test.status === 'failed');
    if (failed.length === 0) return status === 'failed' ? [`FAILED ${file}: ${summarise(message)}`] : [];
    return failed.map(({ title, failureMessages: [first = ''] }) => `FAILED ${file}: ${title}: ${summarise(first)}`);
  });
}

/**
 * Summarises a test failure as its location in the test file and the start of its message. Unchanged lines of a diff
 * are left out.
 */
function summarise(failure) {
  const [message, ...frames] = stripVTControlCharacters(failure).split(/^\s+at /m);
  const place = frames.map((frame) => /[\w.-]+\.ts:\d+/.exec(frame)?.[0]).find((at) => at && !at.startsWith('until.'));
  const lines = message.split('\n');
  const changes = lines.filter((line) => /^[-+] {2,}/.test(line));
  const reason = (changes.length > 0 ? changes : lines).join(' ').replace(/\s+/g, ' ').trim();
  return `${place ? `(${place}) ` : ''}${reason.slice(0, MAX_REASON_LENGTH)}`;
}

/** Checks that at least one test passed and none failed. */
export function isGreen({ passed, failed }) {
  return passed > 0 && failed === 0;
}
