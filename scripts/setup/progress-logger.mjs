const WIDTH = 80;

/**
 * Creates the setup progress logger. It prints one line per step, with the duration right-aligned, such as `setup build
 * ok 3.1 s`.
 */
export function createProgressLogger({ out = process.stdout, err = process.stderr } = {}) {
  // When output is piped, add a timestamp to every line, to match the output of the demo that may run after setup.
  const printLine = (line) => out.write(`${out.isTTY ? '' : `${new Date().toISOString()} `}${line}\n`);
  return {
    step: (text, durationMs) => printLine(formatRow('setup', text, durationMs)),
    note: (text) => printLine(formatRow('setup', text)),
    detail: (text) => err.write(`${text.trimEnd()}\n`),
    failure: (text) => err.write(`${text}\n`),
  };
}

/** Formats one line with an 8-column label. A line with a duration is padded to at least 80 columns. */
export function formatRow(label, text, durationMs) {
  const line = `${label.padEnd(7)} ${text}`;
  if (durationMs === undefined) return line;
  const duration = `${(durationMs / 1000).toFixed(1)} s`;
  return `${line.padEnd(WIDTH - duration.length - 1)} ${duration}`;
}
