import { posix } from 'node:path';
import type { SubjectContext } from '../../activities/subject-context.js';
import { MedicError } from '../../src/domain/errors.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import { listWatched, type WatchedFiles } from '../../src/drift/host-index/watched.js';
import { findValidator } from '../../src/lasting/validator.js';
import { groupBy } from '../../src/util/group-by.js';
import { type Inquiry, withInquiry } from '../ask/inquiry.js';
import type { CliOptions } from './cli-options.js';
import { resolveConfigFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { printSection } from './paragraph.js';
import { printJson, type Screen } from './screen.js';

const KEPT: Readonly<Record<WatchedFiles['files'][number]['kept'], string>> = {
  text: 'redacted text',
  summary: 'checksum or certificate',
  link: "link's target",
  secret: 'metadata (secret)',
  withheld: 'metadata (root only)',
  large: 'metadata (too large)',
  denied: 'metadata (unreadable)',
  'over-limit': 'metadata (over the limit)',
  unread: 'nothing yet',
};
const KEPT_WIDTH = Math.max(...Object.values(KEPT).map((text) => text.length));
const MAX_PATH_CHARS = 1_000;

/** Prints what Medic watches on a host. With a path, it also lists each file there. */
export async function watchedFiles(
  host: string,
  path: string | undefined,
  options: CliOptions,
  screen: Screen,
): Promise<number> {
  const inquiryOptions = { home: options.home, configFile: resolveConfigFile(options.config), warn: screen.err };
  const watched = await withInquiry(inquiryOptions, (inquiry) => read(inquiry, host, posix.resolve('/', path ?? '')));
  if (options.json) {
    printJson(screen, 'watched-files', { host, ...watched });
    return EXIT.ok;
  }
  const { since, roots, excluded, notChecked, files, services } = watched;
  const isNew = files.some(({ kept }) => kept === 'unread') && files.every(({ kept }) => kept !== 'text');
  const counts = [...groupBy(files, ({ kept }) => KEPT[kept])].sort(([, a], [, b]) => b.length - a.length);
  const sections = {
    host: [isNew ? `${host}, which no worker has read yet` : `${host}, watched since ${since.slice(0, 19)}Z`],
    covers: [`${roots.toSorted().join(', ')}, and the files that units name`],
    excludes: [excluded.join(' ')],
    keeps: counts.map(([kept, some]) => `${kept.padEnd(KEPT_WIDTH)}  ${formatCountWithNoun(some.length, 'file')}`),
    validates: services.map(
      ({ name, hasValidator }) => `${name}: ${hasValidator ? 'after any change' : 'no validator'}`,
    ),
    unchecked: notChecked,
  };
  for (const [name, lines] of Object.entries(sections)) printSection(screen, name, lines);
  screen.out('');
  if (path === undefined) screen.out(`To list the files, add a path: medic service files ${host} /etc`);
  else if (files.length === 0) screen.out(`No file under ${toOneLine(path, MAX_PATH_CHARS)} is watched.`);
  else for (const file of files) screen.out(formatFile(file));
  return EXIT.ok;
}

function formatFile({ path, kept, earlierVersions }: WatchedFiles['files'][number]): string {
  const earlier = earlierVersions > 0 ? ` (${formatCountWithNoun(earlierVersions, 'earlier version')})` : '';
  return `${KEPT[kept].padEnd(KEPT_WIDTH)}  ${toOneLine(path, MAX_PATH_CHARS)}${earlier}`;
}

async function read({ subjectContexts, hostIndexes }: Inquiry, host: string, under: string) {
  const fail = (why: string) => new MedicError('MEDIC_DIFF_UNAVAILABLE', `cannot list the files of ${host}: ${why}`);
  const residents = [...subjectContexts.values()].filter(({ hosts }) => hosts.has(host));
  const access = residents[0] ?? subjectContexts.get(`host.${host}`);
  if (!access?.hostSettings) throw fail('medic.yaml has no login to a host with that name');
  const index = hostIndexes.find(access, host);
  if (!index || hostIndexes.isOff(index))
    throw fail('Medic has no login to it, or its services have `snapshotInterval: off`');
  const files = await index.read();
  if (!files.ok) throw fail(files.why);
  const services = await Promise.all(residents.map((context) => describeService(context, host)));
  return { ...listWatched(files.value, under), services };
}

async function describeService({ subject, observer }: SubjectContext, host: string) {
  const state = await observer.observe('vitals');
  const nodes = subject.describeNodes?.(state).filter((node) => node.host === host) ?? [];
  return { name: subject.name, hasValidator: nodes.some((node) => findValidator(subject, state, node)) };
}
