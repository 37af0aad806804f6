import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { lastLook } from '../../chaos/last-look.js';
import type { Site } from './site.js';

/** What a service is, and the processes that it runs as. */
export interface State {
  readonly text: string;
  readonly pids: ReadonlyMap<string, number | null>;
}

/** Of differences that people read; the states themselves are kept whole. */
export const MOST_LINES = 20;
const RESTARTED = ' runs as another process';
const SETTLED_WITHIN_MS = { fast: 45_000, real: 180_000 };
const LOOK_EVERY_MS = 500;

async function stateOf({ kind, lab }: Pick<Site, 'kind' | 'lab'>): Promise<State> {
  const [text, nodes] = await Promise.all([kind.snapshot(lab.dir), lab.ps()]);
  return { text, pids: new Map(nodes.map(({ name, pid }) => [name, pid])) };
}

/** Also writes it down: `name` is a moment of the trial in this folder. */
export async function keepState(site: Pick<Site, 'kind' | 'lab'>, folder: string, name: string): Promise<State> {
  const state = await stateOf(site);
  const states = join(folder, 'state');
  mkdirSync(states, { recursive: true, mode: 0o700 });
  writeFileSync(join(states, `${name}.txt`), `${state.text}\n`, { mode: 0o600 });
  return state;
}

/**
 * What differs from before although nothing is wrong any more: lines of its state, and processes of others than were hit. Waits
 * while it settles.
 */
export async function changesSince(before: State, site: Site, hit: readonly string[]): Promise<readonly string[]> {
  const look = () =>
    stateOf(site).then(
      (now) => differences(before, now, hit),
      (error: Error) => [error.message],
    );
  // A process that was started again will not be the old one any more.
  const isSettled = (changes: readonly string[]) =>
    changes.length === 0 || changes.some((one) => one.endsWith(RESTARTED));
  const found = await lastLook(look, isSettled, {
    withinMs: SETTLED_WITHIN_MS[site.profile],
    everyMs: LOOK_EVERY_MS,
  });
  return found.slice(0, MOST_LINES);
}

/** Lines of its state, and processes of others than were hit. */
export function differences(before: State, now: State, hit: readonly string[]): readonly string[] {
  const restarted = [...before.pids].filter(([name, pid]) => !hit.includes(name) && now.pids.get(name) !== pid);
  const [old, new_] = [before.text.split('\n'), now.text.split('\n')];
  return [
    ...restarted.map(([name]) => `${name}${RESTARTED}`),
    ...old.filter((line) => !new_.includes(line)).map((line) => `- ${line.trim()}`),
    ...new_.filter((line) => !old.includes(line)).map((line) => `+ ${line.trim()}`),
  ];
}
