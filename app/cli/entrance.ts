import { resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import type { EntranceFlags, MeetDeps, Onboarding } from '../../src/subject/onboarding.js';
import type { SubjectSettings } from '../../src/subject/settings.js';
import type { SubjectType } from '../../src/subject/type.js';
import { SUBJECT_TYPES, typeNamed } from '../../subjects/registry.js';
import type { FleetSubject } from '../config/subject.js';

/** Files of TLS, and whatever entrances the types of subjects have: `pd`, `tiupCluster`. */
export interface EntranceOptions {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly serverName?: string;
  readonly [entrance: string]: unknown;
}

/** A service as the command line names it. */
export interface Entered {
  readonly type: SubjectType;
  readonly flags: EntranceFlags;
}

/** What `observe` and `doctor` can begin from; `init` can begin from everything. */
export const entrancesOf = (verb: 'observe' | 'init' | 'doctor') =>
  SUBJECT_TYPES.flatMap((type) =>
    (type.entrances ?? [])
      .filter(({ of }) => verb === 'init' || of !== 'init')
      .map((entrance) => ({ type, ...entrance })),
  );

/** The one entrance that was given; `null`: none was. Throws `MEDIC_USAGE` for several. */
export function enteredBy(verb: Parameters<typeof entrancesOf>[0], options: EntranceOptions): Entered | null {
  const all = entrancesOf(verb);
  const [given, another] = all.filter(({ flag }) => options[optionOf(flag)] !== undefined);
  if (another) throw oneOf(verb);
  if (!given) return null;
  const files = Object.entries({ ca: options.ca, cert: options.cert, key: options.key }).flatMap(([part, path]) =>
    path === undefined ? [] : [[part, resolve(path)]],
  );
  const { serverName } = options;
  return {
    type: given.type,
    flags: {
      entrance: given.flag,
      value: String(options[optionOf(given.flag)]),
      ...Object.fromEntries(files),
      ...(serverName ? { serverName } : {}),
    },
  };
}

/** As {@link enteredBy}, for a verb that needs one. */
export function needEntrance(verb: Parameters<typeof entrancesOf>[0], options: EntranceOptions): Entered {
  const entered = enteredBy(verb, options);
  if (!entered) throw oneOf(verb);
  return entered;
}

function oneOf(verb: Parameters<typeof entrancesOf>[0]): MedicError {
  const flags = entrancesOf(verb).map(({ flag }) => `--${flag}`);
  return new MedicError(
    'MEDIC_USAGE',
    `need ${flags.length > 1 ? 'one of ' : ''}${flags.join(', ')}`,
    `See \`./medic ${verb} --help\`.`,
  );
}

/** As commander names what it has parsed: `tiupCluster`. */
const optionOf = (flag: string): string => flag.replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase());

/** The subject that an entrance describes, checked as if it stood in medic.yaml. Throws `MEDIC_USAGE`. */
export async function enteredSubject(
  name: string,
  { type, flags }: Entered,
  verb: Parameters<typeof entrancesOf>[0],
): Promise<FleetSubject> {
  const own = (await onboardingOf(type.name)).fromCommandLine(flags, process.env);
  const described = { name, type: type.name, environment: 'observed', autonomy: 'observe', ...own };
  const { parseSubject } = await import('../config/subject.js');
  const parsed = parseSubject(described);
  if (typeof parsed === 'string') throw new MedicError('MEDIC_USAGE', parsed, `See \`./medic ${verb} --help\`.`);
  return parsed;
}

/** Of a type that stands in medic.yaml or on the command line, which therefore has one. */
export async function onboardingOf(type: string): Promise<Onboarding<SubjectSettings>> {
  const onboarding = await typeNamed(type).onboarding?.();
  if (!onboarding) throw new Error(`${type} cannot be met`);
  return onboarding;
}

/** What meeting a service takes of this process. */
export const meetDeps = (): MeetDeps => ({ env: process.env, now: Date.now });
