import { z } from 'zod';
import type { ChangeSite } from '../../domain/changes/prepared.js';
import { reject } from '../../policy/changes/refusal.js';
import { joinWords } from '../../util/quote.js';
import { readScripts } from '../scripts/frame.js';
import { line } from './fields.js';
import type { ChangeOf, HostKind } from './kind.js';
import { isSameUnit } from './units.js';

const MAX_MEMORY_BYTES = 2 ** 44;
const NETWORK = 'Network.';

const isContainer = ({ unit }: ChangeSite): boolean => unit?.manager === 'docker' || unit?.manager === 'podman';

const setMemoryLimit: HostKind<ChangeOf<'set-memory-limit'>> = {
  schema: z.strictObject({ kind: z.literal('set-memory-limit'), bytes: z.int().min(1).max(MAX_MEMORY_BYTES) }),
  needs: 'container',
  usage: "raises the container's limit, until it is recreated.",
  actsOnUnit: true,
  restoresHealthy: ({ bytes }, { has }) => has('unit', 'Memory', String(bytes)),
  guard: (_, site) =>
    isContainer(site)
      ? null
      : reject('the node does not run in a container: change `MemoryMax` in its unit file instead'),
  script: ({ bytes }) => ({
    variables: { bytes: String(bytes) },
    functions: readScripts('containers/set-memory-limit.sh'),
  }),
  sudoCommand: ({ change }, { manager, name }) => [manager, 'update', '--memory', String(change.bytes), name],
  follows: (later, earlier) => earlier.change.kind === 'set-memory-limit' && isSameUnit(later.site, earlier.site),
  wanted: ({ bytes }) => `${bytes} bytes`,
  byHand: ({ bytes }, unit) => (unit ? [joinWords(unit.manager, 'update', '--memory', String(bytes), unit.name)] : []),
};

const setContainer: HostKind<ChangeOf<'set-container'>> = {
  schema: z.strictObject({
    kind: z.literal('set-container'),
    property: line.regex(
      /^(NanoCpus|CpuQuota|PidsLimit|Network\.\w[\w.-]*)$/,
      'must be NanoCpus, CpuQuota, PidsLimit or Network.NAME',
    ),
    value: line.regex(/^\w[\w.-]*( \w[\w.-]*)*$/, 'must be a number, aliases or `none`'),
  }),
  needs: 'container',
  usage: 'raises NanoCpus, CpuQuota or PidsLimit, or connects Network.NAME with the aliases in value.',
  actsOnUnit: true,
  restoresHealthy: ({ property, value }, { has }) => has('unit', property, value),
  guard({ property, value }, site) {
    if (!isContainer(site)) return reject('the node does not run in a container');
    if (property === 'NanoCpus' && value === '0') return reject('only a new container can have no CPU limit');
    const isValid = property.startsWith('Network.') || /^(0|[1-9]\d{0,14})$/.test(value);
    return isValid ? null : reject('the value must be a whole number');
  },
  script: (change) => ({
    variables: { property: change.property, value: change.value, arguments: listUpdateArguments(change) },
    functions: readScripts(
      change.property.startsWith(NETWORK) ? 'containers/connect-network.sh' : 'containers/raise-limit.sh',
    ),
  }),
  follows: (later, { change, site }) =>
    change.kind === 'set-container' && change.property === later.change.property && isSameUnit(later.site, site),
  wanted: ({ property, value }) => (property.startsWith(NETWORK) ? `connected, with the aliases: ${value}` : value),
  byHand: (change, unit) => (unit ? [joinWords(unit.manager, ...listUpdateArguments(change), unit.name)] : []),
};

export const CONTAINER_KINDS = { 'set-memory-limit': setMemoryLimit, 'set-container': setContainer };

/** Lists the engine's arguments, up to the container's name. */
function listUpdateArguments({ property, value }: ChangeOf<'set-container'>): readonly string[] {
  if (property === 'NanoCpus') return ['update', '--cpus', String(Number(value) / 1e9)];
  if (!property.startsWith(NETWORK))
    return ['update', property === 'CpuQuota' ? '--cpu-quota' : '--pids-limit', value === '0' ? '-1' : value];
  const names = value === 'none' ? [] : value.split(' ');
  const options = names.flatMap((name) => [/^[\d.]+$/.test(name) ? '--ip' : '--alias', name]);
  return ['network', 'connect', ...options, property.slice(NETWORK.length)];
}
