// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings hold bash
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { Target } from '../../../../src/domain/ids.js';
import { getBlastRadius } from '../../../../src/policy/blast-radius.js';
import { classify } from '../../../../src/policy/classify.js';
import { resolveMemberAliases } from '../../../../src/policy/evaluate.js';
import type { QuorumState } from '../../../../src/policy/quorum-state.js';
import { createFleetTikv } from '../../../../subjects/tikv/subject.js';
import { EMPTY_SELF_SCOPE } from '../../../support/empty-self-scope.js';
import { member, NOW } from '../cluster.js';
import { generateTargetScript } from './random-targets.js';
import { linkRealPrograms, runInBash } from './real-bash.js';

const SCRIPTS = Number(process.env.MEDIC_FUZZ_SCRIPTS ?? 120);
const FIRST_SEED = Number(process.env.MEDIC_FUZZ_SEED ?? 1);

const UNITS = [
  { node: 'kv-1:20160', host: 'kv-1', name: 'tikv-20160', sudo: false },
  { node: 'kv-1:20161', host: 'kv-1', name: 'tikv-20161', sudo: false },
  { node: 'kv-2:20160', host: 'kv-2', name: 'tikv-20160', sudo: false },
];
const STORES = [1, 2, 3, 4].map((id) => ({ ...member(`tikv-${id - 1}`), aka: [`store-${id}`] }));
/**
 * The target that each step declares. No generated script acts on this member, so the policy engine has to work out the
 * affected members from the script alone.
 */
const TARGET = 'pd-0';
const QUORUM: QuorumState = {
  observedAt: NOW,
  groups: [],
  gap: null,
  members: [...STORES, ...UNITS.map(({ node }) => member(node)), member(TARGET)],
};
const { commandClassifiers, httpClassifiers } = createFleetTikv({
  name: 'prod',
  hosts: ['kv-1', 'kv-2'],
  units: () => UNITS,
});
const RULES = { commandClassifiers, httpClassifiers, self: EMPTY_SELF_SCOPE, endpoints: { '127.0.0.1:2379': 'pd' } };

/** Returns the impact that the policy engine attributes to a script, or `null` if the script is refused. */
function getPredictedImpact(command: string) {
  const call = { kind: 'shell', host: 'kv-1', command } as const;
  const found = resolveMemberAliases(classify(call, RULES), QUORUM);
  return found.code === null ? getBlastRadius(found, TARGET, QUORUM) : null;
}

let dir: string;
let bin: string;

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'medic-targets-'));
  bin = join(dir, 'bin');
  await mkdir(bin);
  await linkRealPrograms(bin);
  const record = `l="\${STUB_HOST:-kv-1}\x1f\${0##*/}"; for a; do l="$l\x1f$a"; done; printf '%s\\036' "$l" >> "$STUB_LOG"`;
  const stubs = {
    labctl: record,
    systemctl: record,
    curl: record,
    sudo: 'shift; exec "$@"',
    ssh: 'STUB_HOST=$1; export STUB_HOST; shift; exec sh -c "$*"',
  };
  for (const [name, does] of Object.entries(stubs)) {
    await writeFile(join(bin, name), `#!/bin/sh\n${does}\n`);
    await chmod(join(bin, name), 0o755);
  }
});

afterAll(() => rm(dir, { recursive: true, force: true }));

/** Runs the script and returns the members that its commands actually acted on. */
async function runAndListTargets(script: string, seed: number): Promise<Target[]> {
  const log = join(dir, `log${seed}`);
  await writeFile(log, '');
  await runInBash(script, { bin, log, cwd: dir });
  const ran = (await readFile(log, 'utf8')).split('\x1e').slice(0, -1);
  return [...new Set(ran.flatMap((line) => getAffectedTargets(line.split('\x1f'))))];
}

function getAffectedTargets([host, program, ...args]: readonly string[]): Target[] {
  if (program === 'labctl') return args[0] === 'inspect' ? [] : args.filter((arg) => /^tikv-[0-3]$/.test(arg));
  if (program === 'systemctl')
    return UNITS.filter((unit) => unit.host === host && args.some((arg) => isUnit(arg, unit.name))).map(
      ({ node }) => node,
    );
  return args.flatMap((arg) => expandStoreIds(/\/store\/(.+)$/.exec(arg)?.[1] ?? '')).map((id) => `tikv-${id - 1}`);
}

const isUnit = (arg: string, name: string): boolean =>
  arg.replace(/\.service$/, '') === name || (arg.endsWith('*') && name.startsWith(arg.slice(0, -1)));

/** Expands curl's own URL patterns, such as `{1,3}` and `[2-3]`. */
function expandStoreIds(text: string): number[] {
  const [, from, to] = /^\[(\d)-(\d)\]$/.exec(text) ?? [];
  if (from && to) return [Number(from), Number(to)];
  return text
    .replace(/[{}]/g, '')
    .split(',')
    .map(Number)
    .filter((id) => id >= 1 && id <= 4);
}

describe('the targets that policy derives from a command, compared with real bash', () => {
  it('include everything that the command acts on, however it is named', async () => {
    const surprises: string[] = [];
    const seen = { acted: 0, exactly: 0, refused: 0 };
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SCRIPTS; seed += 1) {
      const script = generateTargetScript(seed);
      const reach = getPredictedImpact(script);
      if (!reach) {
        seen.refused += 1;
        continue;
      }
      const real = await runAndListTargets(script, seed);
      const missed = real.filter((target) => !reach.touches.includes(target));
      if (missed.length > 0) surprises.push(`seed ${seed}: ${missed.join(' ')} of ${JSON.stringify(script)}`);
      if (real.length > 0) seen.acted += 1;
      if (real.length > 0 && !reach.anything) seen.exactly += 1;
    }
    expect(surprises).toEqual([]);
    expect(seen.acted).toBeGreaterThan(SCRIPTS / 3);
    expect(seen.exactly).toBeGreaterThan(SCRIPTS / 10);
    expect(seen.refused).toBeLessThan(SCRIPTS / 3);
  });

  it.each([
    ['for i in 0 1 2 3; do labctl stop tikv-$i; labctl start tikv-$i; done', ['tikv-0', 'tikv-1', 'tikv-2', 'tikv-3']],
    ['for i in {0..1}; do labctl stop "tikv-${i}"; done', ['tikv-0', 'tikv-1']],
    ['labctl stop tikv-2 > out', ['tikv-2']],
    ['systemctl stop tikv-20160 tikv-20161', ['kv-1:20160', 'kv-1:20161']],
    ['ssh kv-2 systemctl stop tikv-20160', ['kv-1:20160', 'kv-2:20160']],
    ['curl -X DELETE http://pd.example/pd/api/v1/store/4', ['tikv-3']],
  ])('are exact when the command text determines them: %s', (script, targets) => {
    const reach = getPredictedImpact(script)!;
    expect(reach.anything).toBeUndefined();
    expect(reach.takesAway.filter((target) => target !== TARGET).sort()).toEqual(targets);
  });

  it.each([
    'n=tikv-1; labctl stop $n',
    'for i in $(seq 0 3); do labctl stop tikv-$i; done',
    'for i in 0 1; do read -r i; labctl stop tikv-$i; done',
    'systemctl stop tikv-2016?',
    'sudo -n systemctl stop "tikv-$PORT"',
    'echo tikv-1 | xargs labctl stop',
    'curl -X DELETE "http://127.0.0.1:2379/pd/api/v1/store/$ID"',
    'curl -X DELETE "http://127.0.0.1:2379/pd/api/v1/store/[1-4]"',
  ])('are all members when they are only known at run time: %s', (script) => {
    expect(getPredictedImpact(script)).toMatchObject({
      anything: true,
      takesAway: expect.arrayContaining(['tikv-0', 'kv-2:20160']),
    });
  });
});
