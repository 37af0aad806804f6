import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StepDraft } from '../../src/domain/approval/proposal.js';

/** A seeded plan whose steps each write to a file of their own, so that the files show what ran. */
export interface PlanRun {
  readonly service: string;
  readonly steps: readonly StepDraft[];
  /** The number of steps once the playbook has been expanded. */
  readonly stepCount: number;
  /** Reads the files, and returns the number of changes since the last call. */
  observe(): number;
  /** What has happened on the host so far, such as `+1 +2 -2 -1`. */
  readonly effects: readonly string[];
  /** Whether the files show that the plan, or its rollback, has begun and has more to do. */
  isMidWay(): boolean;
  /** Whether a step is waiting for `release`. */
  isHeld(): boolean;
  release(): void;
}

/** Returns a function that draws integers from `low` to `high`, inclusive, in an order that depends only on `seed`. */
export function createDraw(seed: string): (low: number, high: number) => number {
  let count = 0;
  return (low, high) => {
    count += 1;
    return low + (createHash('sha256').update(`${seed}/${count}`).digest().readUInt32BE() % (high - low + 1));
  };
}

const UNCHANGED = 'original\n';
const PLAYBOOK = {
  version: 1,
  name: 'append',
  title: 'append to files',
  subjects: ['service'],
  cures: ['cut-off'],
  refutedBy: 'an open port',
  effect: 'the files grow',
  risk: 'none',
};

/**
 * Builds a plan of three to five steps for the node `node`: typed edits, then a playbook's commands, and in half of the
 * plans a command that fails. Writes the files and the playbook to `folder`.
 *
 * @param holds - Makes the first command wait, after its write, until `release` is called.
 */
export function createPlanRun(service: string, folder: string, seed: number, holds: boolean): PlanRun {
  const draw = createDraw(`${seed}/${service}`);
  mkdirSync(join(folder, 'playbooks'), { recursive: true });
  const files = Array.from({ length: draw(3, 4) }, (_, index) => ({
    path: join(folder, `step-${index + 1}.conf`),
    seen: UNCHANGED,
  }));
  for (const { path } of files) writeFileSync(path, UNCHANGED);
  const editCount = draw(0, files.length - 1);
  const edits = files.slice(0, editCount).map(
    ({ path }): StepDraft => ({
      kind: 'change',
      describe: `edit ${path}`,
      target: 'node',
      change: { kind: 'edit-file', path, edits: [{ old: '', new: '+' }] },
    }),
  );
  const gate = join(folder, 'released');
  const wait = `; until [ -e ${gate} ]; do sleep 0.1; done`;
  const commands = files.slice(editCount).map(({ path }, index) => ({
    run: `echo + >> ${path}${holds && index === 0 ? wait : ''}`,
    describe: 'append',
    undo: { run: `echo - >> ${path}` },
  }));
  const fails = draw(0, 1) === 1;
  const failing = { run: `touch ${folder}/missing/file`, describe: 'fail', undo: { needless: 'it always fails' } };
  const playbook = { ...PLAYBOOK, steps: fails ? [...commands, failing] : commands };
  writeFileSync(join(folder, 'playbooks', `${PLAYBOOK.name}.yaml`), JSON.stringify(playbook));
  const steps: StepDraft[] = [...edits, { kind: 'action', action: PLAYBOOK.name, target: 'node' }];

  const effects: string[] = [];
  function observe(): number {
    const before = effects.length;
    for (const [index, file] of files.entries()) {
      const text = readFileSync(file.path, 'utf8');
      if (text === file.seen) continue;
      // A command appends its sign. The rollback of a typed edit restores the file instead.
      const signs = text.startsWith(file.seen) ? text.slice(file.seen.length).trim().split('\n') : ['-'];
      effects.push(...signs.map((sign) => `${sign}${index + 1}`));
      file.seen = text;
    }
    return effects.length - before;
  }
  const stepCount = edits.length + playbook.steps.length;
  const isHeld = () => holds && effects.includes(`+${editCount + 1}`) && !existsSync(gate);
  const isMidWay = () => isHeld() || ![0, stepCount].includes(listStepsInEffect(effects)?.length ?? 0);
  return { service, steps, stepCount, observe, effects, isMidWay, isHeld, release: () => writeFileSync(gate, '') };
}

/** Returns the steps that are in effect, or `null` unless steps ran once each in order and were undone in reverse. */
export function listStepsInEffect(effects: readonly string[]): number[] | null {
  const inEffect: number[] = [];
  for (const [index, effect] of effects.entries()) {
    if (effect === `+${index + 1}` && inEffect.length === index) inEffect.push(index + 1);
    else if (effect === `-${inEffect.length}`) inEffect.pop();
    else return null;
  }
  return inEffect;
}
