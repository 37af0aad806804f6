import type { Step } from '../domain/approval/proposal.js';
import type { Call, ShellCall } from '../domain/diagnosis/query.js';
import { isGranted, isLimited } from '../host/access.js';
import type { Host } from '../host/host.js';
import { askSudo } from '../host/sudo-rules.js';
import type { Refusal } from '../policy/changes/refusal.js';
import { parseCommand } from '../policy/classify.js';
import { isLiteral } from '../policy/shell/words.js';
import { getProgramName } from '../policy/shell/wrappers.js';
import { quote, quoteIfNeeded } from '../util/quote.js';
import { runsAsRoot } from './commands.js';
import type { PlacedChange } from './kinds/kind.js';
import { getHostKind } from './kinds.js';
import { getHostInput } from './step.js';

type Hosts = ReadonlyMap<string, Host>;
type AskSudo = typeof askSudo;
type Words = readonly string[];

const ROOT_SHELL: Words = ['bash'];

function refuse({ name, control }: Host, problem: string, level: 'restart' | 'repair'): Refusal {
  const setting = control?.access === level ? '' : `set \`access: ${level}\` on the host, and `;
  const remedy = `${setting}run the output of \`medic access --host ${name}\` there as root`;
  return { code: 'MEDIC_POLICY_FORBIDDEN', reason: `${problem}. Run it by hand, or ${remedy}` };
}

const refuseLevel = (host: Host, level: 'restart' | 'repair', what = 'this step'): Refusal =>
  refuse(host, `${host.name} has \`access: ${host.control?.access}\`, which does not allow ${what}`, level);

function refuseSudo(host: Host, words: Words, purpose = ''): Refusal {
  const problem = `sudo on ${host.name} does not allow \`${words.map(quoteIfNeeded).join(' ')}\`${purpose}`;
  return refuse(host, problem, host.control?.access === 'restart' ? 'restart' : 'repair');
}

const controlsOwnUnit = ({ change, site }: PlacedChange): boolean =>
  change.kind === 'control-unit' &&
  !change.recreate &&
  Boolean(site.unit?.member) &&
  /start|stop/.test(change.operation);

/** Refuses a typed change that needs the level `repair`, before Medic tries to inspect the host as root. */
export const checkChangeLevel = (host: Host, input: PlacedChange): Refusal | null =>
  isLimited(host.control?.access) && !controlsOwnUnit(input) ? refuseLevel(host, 'repair') : null;

/** Finds out whether an inspection failed for want of a root shell. */
export async function checkRootShell(host: Host, input: PlacedChange, signal?: AbortSignal): Promise<Refusal | null> {
  if (!runsAsRoot(input)) return null;
  const { answers } = await askSudo(host, [ROOT_SHELL], signal);
  return answers[0] === 'denied' ? refuseSudo(host, ROOT_SHELL) : null;
}

interface Needs {
  /** The arguments of each `sudo`, or `null` where they are known only at run time. */
  readonly sudo: readonly (Words | null)[];
  /** True if the command line also runs or writes something as the login user. */
  readonly doesMore: boolean;
}

function parseNeeds(command: string): Needs {
  const { commands } = parseCommand(command);
  const sudo: (Words | null)[] = [];
  let [doesMore, nested] = [false, 0];
  for (const { words, where, writes, transparent } of commands) {
    if (nested-- > 0) continue;
    const isSudo = where.length === 0 && getProgramName(words) === 'sudo';
    doesMore ||= !(isSudo || transparent) || writes.some((path) => path !== '/dev/null');
    if (!isSudo) continue;
    const texts = words.map(({ text }) => text);
    const start = texts.findIndex((text, at) => at > 0 && !/^-[nHS]+$/.test(text));
    sudo.push(words.every(isLiteral) && start > 0 ? texts.slice(start) : null);
    // The commands that sudo starts are listed after it, and need no rule of their own.
    nested = parseCommand(texts.map(quote).join(' ')).commands.length - 1;
  }
  return { sudo, doesMore };
}

function getNeeds(step: Step, call: ShellCall): Needs {
  if (step.runsAs) return { sudo: [ROOT_SHELL], doesMore: false };
  const input = step.change && getHostInput(step.change);
  if (!input) return parseNeeds(call.command);
  const { change, site } = input;
  const isUndo = call !== step.call;
  const sudo = site.validation && !isUndo ? [...parseNeeds(site.validation).sudo] : [];
  // A script that runs as root has already done so, to inspect the host.
  if (!site.sudo || !site.unit || runsAsRoot(input)) return { sudo, doesMore: false };
  const own = getHostKind(change).sudoCommand?.(input, site.unit, isUndo);
  if (own) sudo.push(own);
  return { sudo, doesMore: false };
}

const listShellCalls = ({ call, inverse }: Step): readonly ShellCall[] =>
  [call, ...(inverse.kind === 'restore' ? [inverse.call] : [])].filter((one: Call) => one.kind === 'shell');

/** Refuses a step if it, or its rollback, exceeds the level of its host. It does not ask the host. */
export const checkLevel = (step: Step, hosts: Hosts): Refusal | null =>
  listShellCalls(step)
    .map((call) => checkPlayLevel(call, hosts) ?? checkCallLevel(step, call, hosts.get(call.host)))
    .find((refusal) => refusal !== null) ?? null;

/** An Ansible play starts on Medic's machine, and can do anything on the host that it is limited to. */
function checkPlayLevel({ command }: ShellCall, hosts: Hosts): Refusal | null {
  const host = hosts.get(/\bansible-playbook --inventory \S+ --limit (\S+)/.exec(command)?.[1] ?? '');
  return host && isLimited(host.control?.access) ? refuseLevel(host, 'repair') : null;
}

function checkCallLevel(step: Step, call: ShellCall, host: Host | undefined): Refusal | null {
  const { access, grants = [] } = host?.control ?? {};
  if (host && step.runsAs && access !== 'repair') return refuse(host, 'the command may not run as root', 'repair');
  if (!host || !isLimited(access)) return null;
  const input = step.change && getHostInput(step.change);
  const { sudo, doesMore } = getNeeds(step, call);
  const isDeclared = step.change ? step.change.change.kind === 'run-operation' : step.action !== null;
  if (input ? !controlsOwnUnit(input) : doesMore && !isDeclared && !step.isCheck) return refuseLevel(host, 'repair');
  if (access === 'read' && !step.isCheck) {
    const onlyControls = sudo.every((words) => /^(systemctl|docker|podman)$/.test(words?.[0] ?? ''));
    return refuseLevel(host, onlyControls && (input || isDeclared) ? 'restart' : 'repair');
  }
  const beyond = sudo.find((words) => words === null || !isGranted(grants, words));
  return beyond === undefined ? null : refuseLevel(host, 'repair', `\`sudo ${beyond?.join(' ') ?? '...'}\``);
}

/** `warning` is set if the step can run, but its rollback cannot. */
export type Permission = { readonly refusal: Refusal } | { readonly warning?: string };

/** Checks a step against its host's level and sudoers file. Only a clear "no" from the host counts against it. */
export async function checkPermission(step: Step, hosts: Hosts, signal?: AbortSignal): Promise<Permission> {
  const refusal = checkLevel(step, hosts);
  if (refusal) return { refusal };
  // A step and its rollback often need the same rule, as a restart does.
  const asked = new Map<string, ReturnType<AskSudo>>();
  const ask: AskSudo = (host, commands) => {
    const key = JSON.stringify([host.name, commands]);
    const answer = asked.get(key) ?? askSudo(host, commands, signal);
    asked.set(key, answer);
    return answer;
  };
  for (const call of listShellCalls(step)) {
    const host = hosts.get(call.host);
    const denial = host?.control && (await askHost(step, call, host, ask));
    if (!denial) continue;
    // Hand-written sudoers rules often allow a start but no stop, and such a start must keep working.
    const isTolerated = call !== step.call && host.control?.access === undefined;
    return isTolerated ? { warning: `sudo on ${host.name} does not allow the rollback` } : { refusal: denial };
  }
  return {};
}

async function askHost(step: Step, call: ShellCall, host: Host, ask: AskSudo): Promise<Refusal | null> {
  const { sudo, doesMore } = getNeeds(step, call);
  const commands = sudo.filter((words) => words !== null);
  const hasLimit = isLimited(host.control?.access);
  const reliesOnLogin = hasLimit && doesMore && commands.length === 0 && !step.isCheck;
  if (commands.length === 0 && !reliesOnLogin) return null;
  const { answers, isRoot } = await ask(host, [...commands, ROOT_SHELL]);
  if (isRoot && reliesOnLogin) return refuseLevel(host, 'repair', 'this command from a root login');
  if (mayUseRootShell(step, host) && answers.at(-1) !== 'denied') return null;
  const [first, ...others] = commands.filter((_, at) => answers[at] === 'denied');
  const hasAlternative = step.action !== null && !step.change?.site && call.command.includes('||');
  if (!first || (hasAlternative && (doesMore || others.length + 1 < commands.length))) return null;
  return refuseSudo(host, first, call === step.call ? '' : ', which the rollback needs');
}

/** Checks whether a command in the step that has no sudoers rule may run through the host's root shell instead. */
export const mayUseRootShell = ({ change }: Step, { control }: Host): boolean =>
  control?.sudo === true && (control.access ? control.access === 'repair' : change !== undefined);
