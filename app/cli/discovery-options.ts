import { resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import type { DiscoveryDeps, DiscoveryFlags, Onboarding } from '../../src/subject/onboarding.js';
import type { SubjectSettings } from '../../src/subject/settings.js';
import type { SubjectType } from '../../src/subject-type/type.js';
import { getSubjectType, SUBJECT_TYPES } from '../../subjects/registry.js';
import type { FleetSubject } from '../config/subject.js';

/** TLS files, plus the connection options that each service type defines, such as `pd` and `tiupCluster`. */
export interface DiscoveryCliOptions {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly serverName?: string;
  readonly [option: string]: unknown;
}

export type DiscoveryCommand = 'observe' | 'init' | 'doctor';

/** The `medic init` options that locate a service and are not specific to a service type. */
export const INIT_SOURCES = ['host', 'inventory', 'kube', 'compose', 'template', 'prometheus'] as const;

export interface DiscoveryTarget {
  readonly type: SubjectType;
  readonly flags: DiscoveryFlags;
}

/** `init` accepts all of the connection options, and `observe` and `doctor` accept a subset. */
export const listDiscoveryOptions = (commandName: DiscoveryCommand) =>
  SUBJECT_TYPES.flatMap((type) =>
    (type.discoveryOptions ?? [])
      .filter(({ of }) => commandName === 'init' || of !== 'init')
      .map((discoveryOption) => ({ type, ...discoveryOption })),
  );

/** Throws `MEDIC_USAGE` if several connection options are given. */
export function parseDiscoveryTarget(
  commandName: DiscoveryCommand,
  options: DiscoveryCliOptions,
): DiscoveryTarget | null {
  const all = listDiscoveryOptions(commandName);
  const [given, another] = all.filter(({ flag }) => options[flagToPropertyName(flag)] !== undefined);
  if (another) throw discoveryUsageError(commandName);
  if (!given) return null;
  const files = Object.entries({ ca: options.ca, cert: options.cert, key: options.key }).flatMap(([part, path]) =>
    path === undefined ? [] : [[part, resolve(path)]],
  );
  const { serverName } = options;
  return {
    type: given.type,
    flags: {
      flag: given.flag,
      value: String(options[flagToPropertyName(given.flag)]),
      ...Object.fromEntries(files),
      ...(serverName ? { serverName } : {}),
    },
  };
}

export function requireDiscoveryTarget(commandName: DiscoveryCommand, options: DiscoveryCliOptions): DiscoveryTarget {
  const entered = parseDiscoveryTarget(commandName, options);
  if (!entered) throw discoveryUsageError(commandName);
  return entered;
}

function discoveryUsageError(commandName: DiscoveryCommand): MedicError {
  const flags = listDiscoveryOptions(commandName)
    .map(({ flag }) => `--${flag}`)
    .concat(commandName === 'init' ? INIT_SOURCES.map((flag) => `--${flag}`) : []);
  return new MedicError(
    'MEDIC_USAGE',
    `expected ${flags.length > 1 ? 'one of ' : ''}${flags.join(', ')}`,
    formatSeeHelp(commandName),
  );
}

const formatSeeHelp = (commandName: DiscoveryCommand): string =>
  `See \`./medic ${commandName === 'observe' ? 'server observe' : commandName} --help\`.`;

/** Converts a flag to Commander's property name, such as `tiupCluster`. */
const flagToPropertyName = (flag: string): string =>
  flag.replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase());

/** Validates the result like an entry in medic.yaml. Throws `MEDIC_USAGE`. */
export async function buildSubjectFromFlags(
  name: string,
  { type, flags }: DiscoveryTarget,
  commandName: DiscoveryCommand,
): Promise<FleetSubject> {
  const own = (await loadOnboarding(type.name)).fromCommandLine(flags, process.env);
  const described = { name, type: type.name, environment: 'observed', autonomy: 'observe', ...own };
  const { parseSubject } = await import('../config/subject.js');
  return parseSubject(described, formatSeeHelp(commandName));
}

/** Every service type that defines command-line flags has onboarding code. */
export async function loadOnboarding(type: string): Promise<Onboarding<SubjectSettings>> {
  const onboarding = await getSubjectType(type).onboarding?.();
  if (!onboarding) throw new Error(`${type} does not support connecting to an existing service`);
  return onboarding;
}

export const getConnectionDeps = (): DiscoveryDeps => ({ env: process.env, now: Date.now });
