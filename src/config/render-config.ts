import { Document, isCollection, isPair, isScalar, stringify, visit } from 'yaml';
import type { SubjectDraft } from '../subject/onboarding.js';
import { NAME } from './name.js';

export interface DraftedSubject {
  readonly name: string;
  readonly type: string;
  /** `null` leaves it to the service's hosts. The default is `production`. */
  readonly environment?: string | null;
  /** @default 'observe' */
  readonly autonomy?: 'observe' | 'ask';
  readonly sketch: SubjectDraft;
}

export interface ConfigDraft {
  /** Top-level settings, such as `hosts`. */
  readonly settings?: object;
  readonly subjects: readonly DraftedSubject[];
  /** Whether a host has an access level that still has to be granted. */
  readonly needsAccess?: boolean;
  /** For the user, not for the file. */
  readonly notes?: readonly string[];
}

/** The generated medic.yaml changes no service without approval. Other settings are commented out. */
export function renderMedicConfig({ settings, subjects }: ConfigDraft): string {
  return [
    `# What Medic monitors and who it notifies. Generated from ${subjects[0]?.sketch.from}; edit as needed.`,
    '# Check this file with `./medic doctor`; `./medic up` loads it. See docs/services.md, docs/team.md',
    ...formatSettings({ version: 1, ...settings }),
    '',
    'services:',
    ...subjects.flatMap(formatSubjectLines),
    '',
    '# Who is notified about tickets. Refer to secrets by variable or file; never put their values here.',
    '# notify:',
    '#   - name: team-hook',
    '#     type: webhook',
    '#     url: https://hooks.example.com/medic',
    '#     secret: { env: MEDIC_HOOK_SECRET }',
    '',
    '# The endpoint that receives Alertmanager alerts.',
    '# intake:',
    '#   listen: 127.0.0.1:9465',
    '#   token: { env: MEDIC_INTAKE_TOKEN }',
    '',
  ].join('\n');
}

/** Only the first service explains the settings that all of them have. */
const formatSubjectLines = (
  { name, type, environment = 'production', autonomy = 'observe', sketch }: DraftedSubject,
  index: number,
): string[] => [
  ...(index > 0 ? [''] : []),
  `  - name: ${name}`,
  `    type: ${type}`,
  ...(environment ? [`    environment: ${environment}`] : []),
  ...(index === 0 ? [AUTONOMY_COMMENT] : []),
  `    autonomy: ${autonomy}`,
  ...sketch.lines.map((line) => `    ${line}`),
  ...formatHostLines(sketch, index === 0),
];

const AUTONOMY_COMMENT =
  '    # observe: only propose plans · ask: run plans after approval · playbooks: run plans that a `policy` pre-approves';

const HOSTS_COMMENT = [
  '    # Medic refers to cluster nodes by these names. With `transport: ssh`, it can inspect their processes;',
  '    # `./medic doctor` shows what Medic can read on each host. Monitoring works without a transport.',
];

const CONTAINERS_COMMENT = [
  '    # Each container is a host, and `address` is its name on the Docker network. See docs/hosts.md#docker',
];

function formatHostLines({ hosts }: SubjectDraft, isExplained: boolean): string[] {
  if (hosts.length === 0) return [];
  const claimName = createNamer([]);
  const comment = hosts.every(({ container }) => container) ? CONTAINERS_COMMENT : HOSTS_COMMENT;
  return [
    ...(isExplained && !hosts.some(({ containers }) => containers) ? comment : []),
    '    hosts:',
    ...hosts.map(({ address, ...rest }) => {
      const host = { name: claimName(toShortName(`h-${address}`, 'h')), address, transport: 'none', ...rest };
      return `      - ${stringify(host, { collectionStyle: 'flow', lineWidth: 0 }).trim()}`;
    }),
  ];
}

const MAX_NAME_LENGTH = 32;

const splitWords = (text: string): string[] => text.toLowerCase().match(/[a-z0-9]+/g) ?? [];

/** For example, `Prod_East.v2` becomes `prod-east-v2`. */
export function toShortName(word: string, prefix: string): string {
  const plain = splitWords(word).join('-');
  return (/^[a-z]/.test(plain) ? plain : `${prefix}-${plain}`).slice(0, MAX_NAME_LENGTH).replace(/-$/, '');
}

/**
 * Makes a valid name like `PROJECT-SERVICE`. If that is too long, it drops the project's words from the end, and then
 * abbreviates the service's from the start, because similar services tend to differ in their last words.
 */
export function toReadableName(service: string, project = ''): string {
  const words = splitWords(service);
  const prefix = splitWords(project);
  const getName = () => [...prefix, ...words].join('-').replace(/^(?=\d)/, 'c-');
  while (prefix.length > 0 && !NAME.test(getName())) prefix.pop();
  for (const [index, word] of words.slice(0, -1).entries()) if (!NAME.test(getName())) words[index] = word.slice(0, 5);
  while (words.length > 2 && !NAME.test(getName())) words.splice(1, 1);
  return NAME.test(getName()) ? getName() : toShortName(getName(), 'c');
}

/** Returns a function that hands out each name once, adding a number to one that is taken. */
export function createNamer(taken: readonly string[]): (wanted: string) => string {
  const names = new Set(taken);
  return (wanted) => {
    let name = wanted;
    for (let number = 2; names.has(name); number++) name = `${wanted.slice(0, MAX_NAME_LENGTH)}-${number}`;
    names.add(name);
    return name;
  };
}

/** Formats settings as lines of YAML, with one line for each short setting and for each entry of a longer one. */
export function formatSettings(settings: object): string[] {
  const document = new Document(settings, { aliasDuplicateObjects: false });
  visit(document, {
    Collection(_, node, path) {
      const isFlat = node.items.every((item) => isScalar(isPair(item) ? item.value : item));
      const depth = path.filter(isCollection).length;
      node.flow = depth > (isFlat ? 0 : 1);
    },
  });
  return document.toString({ lineWidth: 0 }).trimEnd().split('\n');
}
