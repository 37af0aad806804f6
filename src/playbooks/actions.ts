import type { PlaybookStep } from '../config/playbook.js';
import type { Inverse } from '../domain/approval/proposal.js';
import type { Call, ShellCall } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';
import { OWN_HOST } from '../host/own-host.js';
import type { Action, CheckVerdict, Playbook, Subject } from '../subject/protocol.js';
import { asTrial, type ReadyPlay } from './ansible/workshop.js';
import { type Filled, fill, isName, namesIn, resolveParameters } from './fill.js';
import type { LoadedPlaybook } from './load.js';

const CHECK_MS = 20_000;
const RUN_MS = 60_000;
const PLAY_MS = 300_000;

/** A playbook and its prepared plays, keyed by each step's `play`. */
export interface ReadyPlaybook {
  readonly playbook: LoadedPlaybook;
  readonly plays: ReadonlyMap<string, ReadyPlay>;
}

/**
 * Extends a subject with the playbooks for its type. Each step becomes an action, so all rules for actions apply to it.
 */
export function withPlaybooks<P>(subject: Subject<P>, ready: readonly ReadyPlaybook[]): Subject<P> {
  if (ready.length === 0) return subject;
  return {
    ...subject,
    actions: [...subject.actions, ...ready.flatMap((one) => buildActions(one, subject))],
    playbooks: ready.map(({ playbook }) => toCatalogueEntry(playbook)),
  };
}

const toCatalogueEntry = ({
  name,
  title,
  cures,
  refutedBy,
  effect,
  risk,
  steps,
  sha256,
  isShipped,
}: LoadedPlaybook): Playbook => ({
  ...{ name, title, cures, effect, risk, sha256, isShipped },
  wouldHaveRefuted: refutedBy,
  steps: steps.length,
});

function buildActions<P>(ready: ReadyPlaybook, subject: Subject<P>): readonly Action<P>[] {
  const { playbook } = ready;
  return playbook.steps.map((step, at): Action<P> => {
    const own = { name: `${playbook.name}/${at + 1}`, cures: playbook.cures };
    const ofPlaybook = {
      sha256: playbook.sha256,
      endTells: step.action === undefined,
      isCheck: step.check !== undefined,
    };
    if (step.action === undefined) {
      const action = typed(step, ready, subject);
      return { ...own, ...action, ofPlaybook: { ...ofPlaybook, ...(step.play && { preview: tried(action) }) } };
    }
    const catalogued = subject.actions.find(({ name }) => name === step.action);
    if (!catalogued) throw new Error(`${playbook.file}: ${step.action} is no action of ${subject.name}`);
    return { ...catalogued, ...own, ofPlaybook };
  });
}

/**
 * Builds the action for a step that runs a command on a host. Whether it may run depends on the preceding checks and on
 * who approved it.
 */
function typed<P>(step: PlaybookStep, ready: ReadyPlaybook, subject: Subject<P>): Omit<Action<P>, 'name' | 'cures'> {
  const filled = (picture: P, target: Target) =>
    valuesFor(step, ready, { ...subject.parametersOf?.(picture, target), target });
  const call = (target: Target, picture: P) => buildCall(step, ready, filled(picture, target));
  return {
    describe: (target) => fill(step.describe ?? `check: ${step.check}`, { ...getConstantParameters(ready.playbook), target }),
    precondition: (picture, target): CheckVerdict => {
      const found = filled(picture, target);
      return 'missing' in found
        ? { verdict: 'unknown', reason: found.missing }
        : { verdict: 'yes', reason: 'all that it names is known' };
    },
    call,
    inverse: (picture, target) => buildRollback(step, ready, filled(picture, target)),
    isDone: () => ({ verdict: 'yes', reason: 'it ran' }),
    timeoutMs: step.timeout ?? (step.check ? CHECK_MS : step.play ? PLAY_MS : RUN_MS),
  };
}

/** Returns the parameter values that are the same for every target. */
const getConstantParameters = ({ parameters }: LoadedPlaybook): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(parameters).flatMap(([name, { from, default: value }]) =>
      from === undefined ? [[name, String(value)]] : [],
    ),
  );

const tried =
  <P>({ call }: Pick<Action<P>, 'call'>) =>
  (target: Target, picture: P): Call => {
    const typed = call(target, picture);
    return typed.kind === 'shell' ? { ...typed, command: asTrial(typed.command) } : typed;
  };

/** Resolves a step's values for a target. An unknown value prevents the step from running. */
function valuesFor(step: PlaybookStep, { playbook }: ReadyPlaybook, facts: Readonly<Record<string, string>>): Filled {
  const filled = resolveParameters(playbook.parameters, facts);
  if ('missing' in filled) return filled;
  const typed = namesIn([step.check, step.run, step.on, step.undo?.run].join(' '));
  if (typed.includes('target') && !isName(facts.target ?? ''))
    return { missing: `\`target\` is no name: ${JSON.stringify(facts.target?.slice(0, 60))}` };
  const unknown = namesIn(JSON.stringify({ on: '{{host}}', ...step })).find(
    (name) => !Object.hasOwn(filled.values, name),
  );
  return unknown === undefined ? filled : { missing: `the ${unknown} of ${facts.target} is not known` };
}

type Typed = Pick<PlaybookStep, 'check' | 'run' | 'play' | 'on' | 'variables'>;

/**
 * Builds a step's call. Unknown values remain as placeholders, and the precondition then prevents the call from
 * running.
 */
function buildCall(
  { check, run, play, on = '{{host}}', variables = {} }: Typed,
  { plays }: ReadyPlaybook,
  filled: Filled,
): ShellCall {
  const values = 'values' in filled ? filled.values : {};
  const host = fill(on, values);
  if (play === undefined) return { kind: 'shell', host, command: fill(check ?? run ?? '', values) };
  const given = Object.entries(variables).map(([name, value]) => [
    name,
    typeof value === 'string' ? fill(value, values) : value,
  ]);
  const command = plays.get(play)?.command(host, Object.fromEntries(given)) ?? `ansible-playbook ${play}`;
  return { kind: 'shell', host: OWN_HOST, command };
}

function buildRollback(step: PlaybookStep, ready: ReadyPlaybook, filled: Filled): Inverse {
  const { undo, describe = '', on, variables } = step;
  if (!undo) return { kind: 'none', why: 'it only asks' };
  if (undo.needless) return { kind: 'none', why: undo.needless };
  if (undo.impossible) return { kind: 'irreversible', why: undo.impossible };
  const call = buildCall({ ...undo, on, variables }, ready, filled);
  return { kind: 'restore', describe: `take back: ${fill(describe, 'values' in filled ? filled.values : {})}`, call };
}
