import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StepDraft } from '../../src/domain/approval/proposal.js';
import type { Random } from '../lab/raft/random.js';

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
 */
export function createPlanRun(service: string, folder: string, random: Random): PlanRun {
  mkdirSync(join(folder, 'playbooks'), { recursive: true });
  const files = Array.from({ length: random.between(3, 4) }, (_, index) => ({
    path: join(folder, `step-${index + 1}.conf`),
    seen: UNCHANGED,
  }));
  for (const { path } of files) writeFileSync(path, UNCHANGED);
  const editCount = random.between(0, files.length - 1);
  const edits = files.slice(0, editCount).map(
    ({ path }): StepDraft => ({
      kind: 'change',
      describe: `edit ${path}`,
      target: 'node',
      change: { kind: 'edit-file', path, edits: [{ old: '', new: '+' }] },
    }),
  );
  const commands = files
    .slice(editCount)
    .map(({ path }) => ({ run: `echo + >> ${path}`, describe: 'append', undo: { run: `echo - >> ${path}` } }));
  const failing = { run: `touch ${folder}/missing/file`, describe: 'fail', undo: { needless: 'it always fails' } };
  const playbook = { ...PLAYBOOK, steps: random.chance(0.5) ? [...commands, failing] : commands };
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
  return { service, steps, stepCount: edits.length + playbook.steps.length, observe, effects };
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
