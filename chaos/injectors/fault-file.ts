import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { checkUniqueNames } from '../../src/config/name.js';
import { parseYaml } from '../../src/config/yaml-file.js';
import { MedicError } from '../../src/domain/errors.js';
import { packageRoot } from '../../src/util/package-root.js';
import { ANY_PLAN, type ExpectedOutcome, type Fault, type FaultSet } from '../protocol.js';
import { createProcessInjector, ProcessSpec } from './process.js';
import { createScriptInjector, Decoy, ScriptSpec } from './script.js';
import type { NodeLab, ServiceAdapter } from './service.js';

const MAX_FILE_BYTES = 1024 ** 2;
const Shape = z.record(z.string(), z.int());
const Checks = z.array(z.string()).optional();
const Patterns = z.array(z.string().refine(isPattern, 'must be a regular expression')).min(1);

/** faults/README.md describes these keys. */
const FaultSpec = z.strictObject({
  name: z.string().regex(/^[a-z][\w-]{0,79}$/, { error: 'must be a name like `node_kill`' }),
  describe: z.string().optional(),
  source: z.string().optional(),
  role: z.string(),
  expect: z.enum(['repair', 'leave', 'clear', 'ignore']),
  cause: z.union([z.string(), Patterns]).optional(),
  describedAs: Patterns.optional(),
  approve: z.string().optional(),
  needsMachines: z.boolean().optional(),
  wantsOnMachines: Shape.optional(),
  process: ProcessSpec.optional(),
  ...ScriptSpec.partial({ inject: true, present: true }).shape,
});
type FaultSpec = z.output<typeof FaultSpec>;

const createFileSchema = (roles: readonly string[]) =>
  z
    .strictObject({
      symptoms: z.record(z.string(), z.strictObject({ there: Checks, anywhere: Checks })).default({}),
      decoys: z.record(z.string(), Decoy).default({}),
      faults: z.array(FaultSpec.extend({ role: z.enum(roles) }).describe('a fault')).superRefine(checkUniqueNames),
    })
    .describe('a fault file')
    .superRefine(({ decoys, faults }, context) => {
      for (const [at, fault] of faults.entries()) {
        const message = findMistake(fault, Object.keys(decoys));
        if (message) context.addIssue({ code: 'custom', path: ['faults', at], message, input: fault });
      }
    });

function findMistake({ process, inject, present, expect, cause, decoys }: FaultSpec, known: string[]): string | null {
  if (process ? inject || present : !inject || !present) return 'must have either `process`, or `inject` and `present`';
  if ((cause === undefined) === ['repair', 'leave'].includes(expect))
    return 'must have a `cause` if, and only if, `expect` is `repair` or `leave`';
  const unknown = decoys.find((name) => !known.includes(name));
  return unknown ? `has the decoy \`${unknown}\`, which is not under \`decoys\` in this file` : null;
}

function isPattern(text: string): boolean {
  try {
    return Boolean(new RegExp(text));
  } catch {
    return false;
  }
}

export function listBundledFiles(service: string): readonly string[] {
  const folder = join(packageRoot(), 'faults', service);
  const names = readdirSync(folder).filter((name) => name.endsWith('.yaml'));
  return names.sort().map((name) => join(folder, name));
}

function readText(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isFile() && stats.size <= MAX_FILE_BYTES) return readFileSync(path, 'utf8');
  throw new MedicError('MEDIC_CONFIG_UNREADABLE', `${path}  there is no such file, or it is larger than 1 MiB`);
}

/** Throws `MEDIC_CONFIG_*`. */
export function readFaultFiles<L extends NodeLab>(files: readonly string[], service: ServiceAdapter<L>): FaultSet {
  const schema = createFileSchema(Object.keys(service.roles));
  const read = files.map((path) => parseYaml({ path, text: readText(path) }, schema));
  const faults = read.flatMap(({ faults: specs, decoys }) => specs.map((spec) => buildFault(spec, decoys, service)));
  const twice = faults.find(({ name }, at) => faults.findIndex((other) => other.name === name) < at);
  if (twice) throw new MedicError('MEDIC_CONFIG_INVALID', `two fault files define ${twice.name}`, 'Rename one.');
  return { faults, symptoms: Object.assign({}, ...read.map(({ symptoms }) => symptoms)) };
}

function buildFault(spec: FaultSpec, decoys: Record<string, z.output<typeof Decoy>>, service: ServiceAdapter): Fault {
  const { name, process, wantsOnMachines, inject = '', present = '' } = spec;
  const role = service.roles[spec.role];
  if (!role) throw new Error(`${name} has an unknown role`);
  const needsMachines = spec.needsMachines ?? (!process && spec.runsOn === 'host');
  return {
    name,
    describe: `${spec.describe ?? spec.source ?? name}${needsMachines ? ' Requires --machines.' : ''}`,
    targets: role.targets,
    rightEnd: toExpectedOutcome(spec),
    needsMachines,
    wantsOnMachines,
    ...(process
      ? createProcessInjector(process, role, service)
      : createScriptInjector({ ...spec, inject, present }, decoys, role, service)),
  };
}

function toExpectedOutcome({ expect, cause = '', describedAs, approve }: FaultSpec): ExpectedOutcome {
  if (expect === 'clear' || expect === 'ignore') return { kind: expect === 'clear' ? 'self-cleared' : 'no-ticket' };
  const named =
    typeof cause === 'string' ? { cause, ...(describedAs && { describedAs }) } : { cause: 'unlisted', patterns: cause };
  const afterApprovalOf = approve ?? (named.patterns && ANY_PLAN);
  return { kind: expect === 'leave' ? 'escalated' : 'repaired', ...named, ...(afterApprovalOf && { afterApprovalOf }) };
}

/** A campaign's seeded plan depends on the order of its faults, so released faults keep theirs and new ones follow. */
export function inReleasedOrder(faults: FaultSet['faults'], released: string): FaultSet['faults'] {
  const names = released.split(/\s+/);
  const getPlace = ({ name }: { readonly name: string }) => (names.includes(name) ? names.indexOf(name) : names.length);
  return faults.toSorted((a, b) => getPlace(a) - getPlace(b));
}
