import { posix } from 'node:path';
import type { Notice } from '../../domain/drift/comparison.js';
import { shortenLine } from '../../domain/drift/recorded.js';
import { asksToKeep, findKeepNote } from '../../domain/text/keep-note.js';
import { redact } from '../../domain/text/redact.js';
import type { Host } from '../../host/host.js';
import { getAudience, redactFile } from '../../policy/secret-files.js';
import type { Records } from './records.js';

const DISK_ERROR =
  /\b(I\/O|medium|media|hardware) error|-fs error|BTRFS.{1,3}error|aborted journal|XFS.*(corrupt|shut)|unreadable.*sectors|FAILED SMART|disk failure/i;

/** A note may be in a folder that is for root alone. It must still keep the rules from undoing a change. */
const UNQUOTED_NOTE = 'it asks to leave something as it is (not quoted, because this host has `readAsRoot: false`)';

const MAX_DISK_ERRORS = 3;
const MAX_NOTICE_CHARS = 300;

/** Lists recent disk errors, and recent notes in which an operator asks for something to be left unchanged. */
export function listNotices(records: Records, secrets: readonly string[], host?: Host): readonly Notice[] {
  const notes = [...records.all('note')].flatMap(([path, content]): Notice[] => {
    const file = { path, realPath: records.all('real').get(path), text: content };
    const lines = redactFile(file, (one) => redact(one, { known: secrets }).text)?.split('\n') ?? [];
    const at = lines.findIndex(asksToKeep);
    // Line `at` asks for something to be left unchanged. Include the line before it, which usually says why.
    const quoted = lines.slice(Math.max(0, at - 1), at + 1).join(' ');
    const isRestricted = getAudience(records.all('note-mode').get(path)) === 'restricted';
    const shown = isRestricted
      ? `${findKeepNote(quoted)} (the rest is hidden, because the file is restricted)`
      : quoted;
    const text = host?.control?.readAsRoot === false ? UNQUOTED_NOTE : shown;
    return at < 0 ? [] : [{ kind: 'keep-note', source: posix.normalize(path), text }];
  });
  const diskErrors = records
    .outputLines('disk errors')
    .filter((line) => DISK_ERROR.test(line))
    .slice(0, MAX_DISK_ERRORS)
    .reverse()
    .map((line): Notice => ({ kind: 'disk-error', source: 'journal', text: redact(line, { known: secrets }).text }));
  return [...notes, ...diskErrors].map((notice) => ({ ...notice, text: shortenLine(notice.text, MAX_NOTICE_CHARS) }));
}
