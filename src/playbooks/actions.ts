import type { PlaybookStep } from '../config/playbook.js';
import type { Inverse } from '../domain/approval/proposal.js';
import type { Call, ShellCall } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';
import { OWN_HOST } from '../host/own-host.js';
import type { Action, NamedAction } from '../subject/action.js';
import type { Contribution } from '../subject/contribution.js';
import type { ServiceDefinition } from '../subject/definition.js';
import type { CheckVerdict } from '../subject/health-check.js';
import type { Playbook } from '../subject/operations.js';
import { type PreparedPlay, toDryRunCommand } from './ansible/prepare-play.js';
import { fillPlaceholders, isName, listPlaceholders, type ResolvedParameters, resolveParameters } from './fill.js';
import type { LoadedPlaybook } from './load.js';

const CHECK_TIMEOUT_MS = 20_000;
const RUN_TIMEOUT_MS = 60_000;
const PLAY_TIMEOUT_MS = 300_000;

/** A playbook and its prepared Ansible plays. The key in `plays` is the `play` field of the step that runs the play. */
export interface PreparedPlaybook {
  readonly playbook: LoadedPlaybook;
  readonly plays: ReadonlyMap<string, PreparedPlay>;
}

/** Each playbook step becomes an action that plans can use, under the same rules as a built-in action. */
export const contributePlaybooks = <P>(
  ready: readonly PreparedPlaybook[],
  subject: ServiceDefinition<P>,
): Contribution<P> => ({
  name: 'playbooks',
  actions: ready.flatMap((one) => buildActions(one, subject)),
  playbooks: ready.map(({ playbook }) => toCatalogueEntry(playbook)),
});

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
  name,
  title,
  cures,
  effect,
  risk,
  sha256,
  isShipped,
  wouldHaveRefuted: refutedBy,
  steps: steps.length,
});

function buildActions<P>(ready: PreparedPlaybook, subject: ServiceDefinition<P>): readonly NamedAction<P>[] {
  const { playbook } = ready;
  return playbook.steps.map((step, at): NamedAction<P> => {
    const own = { name: `${playbook.name}/${at + 1}`, cures: playbook.cures };
    const playbookStep = {
      sha256: playbook.sha256,
      endTells: step.action === undefined,
      isCheck: step.check !== undefined,
    };
    if (step.action === undefined) {
      const action = buildCommandAction(step, ready, subject);
      return {
        ...own,
        ...action,
        playbookStep: { ...playbookStep, ...(step.play && { preview: buildDryRunCall(action) }) },
      };
    }
    const catalogued = subject.actions.find(({ name }) => name === step.action);
    if (!catalogued) throw new Error(`${playbook.file}: ${step.action} is not a known action for ${subject.name}`);
    return { ...catalogued, ...own, playbookStep };
  });
}

/**
 * Builds the action for a playbook step that runs a command on a host. The action's precondition only requires that all
 * parameters are known. Beyond that, the playbook's earlier check steps and its approval decide whether the step runs.
 */
function buildCommandAction<P>(
  step: PlaybookStep,
  ready: PreparedPlaybook,
  subject: ServiceDefinition<P>,
): Omit<Action<P>, 'name' | 'cures'> {
  const filled = (state: P, target: Target) =>
    resolveStepValues(step, ready, { ...subject.getParameters?.(state, target), target });
  const call = (target: Target, state: P) => buildCall(step, ready, filled(state, target));
  return {
    describe: (target) =>
      fillPlaceholders(step.describe ?? `check: ${step.check}`, { ...getConstantParameters(ready.playbook), target }),
    precondition: (state, target): CheckVerdict => {
      const found = filled(state, target);
      return 'missing' in found
        ? { verdict: 'unknown', reason: found.missing }
        : { verdict: 'yes', reason: "all of the step's parameters are known" };
    },
    call,
    inverse: (state, target) => buildRollback(step, ready, filled(state, target)),
    isDone: () => ({ verdict: 'yes', reason: 'the command ran' }),
    timeoutMs: step.timeout ?? (step.check ? CHECK_TIMEOUT_MS : step.play ? PLAY_TIMEOUT_MS : RUN_TIMEOUT_MS),
  };
}

/** Returns the parameter values that do not depend on which node is being repaired. */
const getConstantParameters = ({ parameters }: LoadedPlaybook): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(parameters).flatMap(([name, { from, default: value }]) =>
      from === undefined ? [[name, String(value)]] : [],
    ),
  );

const buildDryRunCall =
  <P>({ call }: Pick<Action<P>, 'call'>) =>
  (target: Target, state: P): Call => {
    const typed = call(target, state);
    return typed.kind === 'shell' ? { ...typed, command: toDryRunCommand(typed.command) } : typed;
  };

/** Resolves the values of a step's placeholders for a target. If any value is unknown, the step cannot run. */
function resolveStepValues(
  step: PlaybookStep,
  { playbook }: PreparedPlaybook,
  facts: Readonly<Record<string, string>>,
): ResolvedParameters {
  const filled = resolveParameters(playbook.parameters, facts);
  if ('missing' in filled) return filled;
  const typed = listPlaceholders([step.check, step.run, step.on, step.undo?.run].join(' '));
  if (typed.includes('target') && !isName(facts.target ?? ''))
    return { missing: `\`target\` is not a valid name: ${JSON.stringify(facts.target?.slice(0, 60))}` };
  const unknown = listPlaceholders(JSON.stringify({ on: '{{host}}', ...step })).find(
    (name) => !Object.hasOwn(filled.values, name),
  );
  return unknown === undefined ? filled : { missing: `the ${unknown} of ${facts.target} is not known` };
}

type CommandStep = Pick<PlaybookStep, 'check' | 'run' | 'play' | 'on' | 'variables'>;

/**
 * Builds the command that a step runs. A placeholder with an unknown value is left in place, and the action's
 * precondition then prevents the command from running.
 */
function buildCall(
  { check, run, play, on = '{{host}}', variables = {} }: CommandStep,
  { plays }: PreparedPlaybook,
  filled: ResolvedParameters,
): ShellCall {
  const values = 'values' in filled ? filled.values : {};
  const host = fillPlaceholders(on, values);
  if (play === undefined) return { kind: 'shell', host, command: fillPlaceholders(check ?? run ?? '', values) };
  const given = Object.entries(variables).map(([name, value]) => [
    name,
    typeof value === 'string' ? fillPlaceholders(value, values) : value,
  ]);
  const command = plays.get(play)?.command(host, Object.fromEntries(given)) ?? `ansible-playbook ${play}`;
  return { kind: 'shell', host: OWN_HOST, command };
}

function buildRollback(step: PlaybookStep, ready: PreparedPlaybook, filled: ResolvedParameters): Inverse {
  const { undo, describe = '', on, variables } = step;
  if (!undo) return { kind: 'none', why: 'the step is a read-only check' };
  if (undo.needless) return { kind: 'none', why: undo.needless };
  if (undo.impossible) return { kind: 'irreversible', why: undo.impossible };
  const call = buildCall({ ...undo, on, variables }, ready, filled);
  return {
    kind: 'restore',
    describe: `roll back: ${fillPlaceholders(describe, 'values' in filled ? filled.values : {})}`,
    call,
  };
}
