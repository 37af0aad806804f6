import { z } from 'zod';
import type { ProcessSignal } from '../../domain/changes/change.js';
import type { ChangeSite, SignalChange } from '../../domain/changes/prepared.js';
import { VIEW } from '../../host/container/paths.js';
import { CONTAINER_ENGINE, ESSENTIAL_UNIT } from '../../policy/changes/host-units.js';
import { forbid, forbidSelf, isOwnUnit } from '../../policy/changes/refusal.js';
import { readScripts, type ScriptPart } from '../scripts/frame.js';
import { line } from './fields.js';
import type { HostKind, Rollback } from './kind.js';

const MAX_PID = 2 ** 22;
const MAX_PROGRAM_LENGTH = 64;

const ROLLBACKS: Readonly<Record<ProcessSignal, Rollback>> = {
  CONT: { kind: 'none', why: 'the step only resumes the process, so a rollback leaves it running' },
  HUP: { kind: 'irreversible', why: 'a signal cannot be taken back' },
  TERM: { kind: 'irreversible', why: 'Medic cannot start the process again, and its unfinished work is lost' },
  KILL: { kind: 'irreversible', why: 'Medic cannot start the process again, and it gets no chance to save its work' },
};

/** `prepare-signal.ts` identifies the process on its host, and puts its role in the site. */
export const signalProcess: HostKind<SignalChange> = {
  schema: z.strictObject({
    kind: z.literal('signal-process'),
    pid: z.int().min(1).max(MAX_PID),
    program: line.min(1).max(MAX_PROGRAM_LENGTH),
    signal: z.enum(['TERM', 'KILL', 'CONT', 'HUP']),
  }),
  needs: 'host',
  usage:
    'signals any process that a query has shown, without rollback. TERM ends a stray process or tracer, or restarts one child. KILL only if TERM failed. For a main process, use control-unit.',
  isSlow: true,
  // The host itself refuses a kernel thread, and checks that the process runs the program that the step names.
  guard({ pid, program, signal }, { process }, self) {
    if (pid === 1 || /^(sshd|dropbear|systemd$|init$)/.test(program))
      return forbid(`the host and its logins depend on ${program} (PID ${pid})`);
    const unit = process?.member === null ? (process.unit ?? '') : '';
    if (self.programs.includes(program) || isOwnUnit(unit, self))
      return forbidSelf(`process ${pid} is one of Medic's own`);
    const isEssential = process?.role === 'service' && (ESSENTIAL_UNIT.test(unit) || CONTAINER_ENGINE.test(unit));
    return isEssential && signal !== 'CONT' ? forbid(`the host depends on ${unit}`) : null;
  },
  // A server may restart as a whole if one of its children is killed.
  listDisrupted({ change: { signal }, site }, { neighbours }) {
    const { role = 'unmanaged', member } = site.process ?? {};
    if (signal === 'CONT') return [];
    if (role === 'unmanaged') return neighbours;
    const stopsMember = role === 'main' || (role === 'child' && signal === 'KILL');
    return stopsMember ? neighbours.filter((one) => one === member) : [];
  },
  script: buildSignalPart,
  rollback: ({ change }) => ROLLBACKS[change.signal],
  byHand: ({ signal, pid }) => [`kill -${signal} ${pid}`],
};

/** These units run arbitrary programs for people, and do not depend on them. */
const SESSION_UNITS = '^(sshd?|crond?|atd|rc-local|user|getty|serial-getty)[.@]';

function buildSignalPart({ pid, program, signal }: SignalChange, site: ChangeSite): ScriptPart {
  const { units = {}, manager = 'systemd' } = site.nodes ?? {};
  const managed = Object.entries(units)
    .flatMap(([node, unit]) => (unit === null ? [] : [[node, unit] as const]))
    .sort();
  return {
    variables: {
      pid: String(pid),
      program,
      signal,
      manager,
      nodes: managed.map(([node]) => node),
      units: managed.map(([, unit]) => unit),
      has_unmanaged: Object.values(units).includes(null) ? 'yes' : '',
      data: site.dataDirs,
      sessions: SESSION_UNITS,
      view: VIEW.shownFile,
    },
    functions: readScripts('processes/role.sh', 'processes/signal-process.sh'),
  };
}
