/* Stack traces of Python, JavaScript, Java and Ruby in a log. */

/** What the journal or a container engine puts before each line. */
const LINE_PREFIX =
  /^(?:(?:[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d|\d{4}-\S+) [\w.-]+ [\w./-]+(?:\[\d+\])?: |\d{4}-\d\d-\d\dT\S+ )/;
const PYTHON_HEADER = /Traceback \(most recent call last\):$/;
const PYTHON_FRAME = /^(?:File "[^"]+", line \d+|\[Previous line repeated \d+ more times?\])/;
const PYTHON_EXCEPTION = /^[\w.]*[A-Z]\w*(?::|$)/;
const OTHER_FRAME =
  /^(?:at \S.{0,400}(?:[a-z]:\d+(?::\d+)?\)?|\((?:Native Method|Unknown Source|<anonymous>)\))(?: \{| ~?\[\S*\])?$|from \S+:\d+:in )/;
const LIBRARY =
  /\/(?:site-packages|dist-packages|node_modules|gems|lib\/python[\d.]+|lib\/ruby)\/|<frozen |[ (]node:|<anonymous>\)$|^at (?:javax?|jakarta|jdk|sun|kotlin|scala|reactor|io\.netty|org\.(?:springframework|apache|hibernate|eclipse))\./;

const MAX_OWN_FRAMES = 6;
/** An application can be installed among the libraries. */
const MAX_LIBRARY_FRAMES = 3;

/** @param text - One line, without its indentation. */
export const isFrame = (text: string): boolean => PYTHON_FRAME.test(text) || OTHER_FRAME.test(text);

/**
 * Shortens each stack trace to its error and the application's own frames, in their order. Other lines stay as they are.
 *
 * @param separator - Goes between the lines of one stack trace.
 */
export function shortenTracebacks(text: string, separator: string): string {
  const lines = text.split('\n');
  const messages = lines.map((line) => line.replace(LINE_PREFIX, ''));
  const output: string[] = [];
  for (let at = 0; at < lines.length; ) {
    const { frames, end } = readFrames(messages, at);
    const hasHeader = PYTHON_HEADER.test(output.at(-1) ?? '');
    if (frames.length < (hasHeader ? 1 : 2)) {
      output.push(lines[at++] ?? '');
      continue;
    }
    // Python names the error after the frames, of which the innermost is last. The others do the opposite.
    const isPython = PYTHON_FRAME.test(frames[0] ?? '');
    const before = isPython && !hasHeader ? [] : output.splice(-1);
    const after = isPython && PYTHON_EXCEPTION.test(messages[end] ?? '') ? messages.slice(end, end + 1) : [];
    const kept = isPython ? selectFrames(frames.toReversed()).toReversed() : selectFrames(frames);
    output.push([...before, ...kept, ...after].join(separator));
    at = end + after.length;
  }
  return output.join('\n');
}

const getIndent = (line: string): number => line.length - line.trimStart().length;

/** Reads the frames that start at a line. A Python frame gets the first line of its source. */
function readFrames(lines: readonly string[], from: number): { readonly frames: string[]; readonly end: number } {
  const frames: string[] = [];
  let end = from;
  while (isFrame(lines[end]?.trim() ?? '')) {
    const frame = lines[end++] ?? '';
    const start = end;
    while (PYTHON_FRAME.test(frame.trim()) && isSource(lines[end], frame, end === start)) end++;
    frames.push(end > start ? `${frame.trim()}: ${lines[start]?.trim()}` : frame.trim());
  }
  return { frames, end };
}

function isSource(line: string | undefined, frame: string, isFirst: boolean): boolean {
  if (!line || isFrame(line.trim())) return false;
  if (getIndent(frame) > 0) return getIndent(line) > getIndent(frame);
  // Some logs drop the indentation.
  return /^[ ^~]+$/.test(line) || (isFirst && !PYTHON_EXCEPTION.test(line));
}

/** @param frames - The innermost first. */
function selectFrames(frames: readonly string[]): string[] {
  const own = [...frames.keys()].filter((at) => !LIBRARY.test(frames[at] ?? ''));
  const kept = own.length > 0 ? own.slice(0, MAX_OWN_FRAMES) : [...frames.keys()].slice(0, MAX_LIBRARY_FRAMES);
  return [...kept, frames.length].flatMap((at, index) => {
    const skipped = at - (kept[index - 1] ?? -1) - 1;
    return [
      ...(skipped > 0 ? [`[${skipped} more ${skipped === 1 ? 'frame' : 'frames'}]`] : []),
      ...frames.slice(at, at + 1),
    ];
  });
}
