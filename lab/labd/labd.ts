import { randomBytes, randomUUID } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { MedicError } from '../../src/domain/errors.js';
import type { ProfileName } from '../../src/domain/profile.js';
import { compiledFile } from '../../src/util/package-root.js';
import { acquireLock } from '../../src/util/process-lock.js';
import { createApi } from './api.js';
import { getLabPaths, type LabFile, readLabFile, readStateFile, writeLabFile } from './files.js';
import type { LabKind } from './kind.js';
import { claimPorts } from './ports.js';
import { type ProcessIdentity, readProcessStatus } from './process-status.js';
import { createSupervisor, killLeftovers } from './supervisor.js';
import { writeTool } from './tool.js';
import { startWatchdog } from './watchdog.js';

/** A running lab daemon (labd), which manages the processes of a lab's nodes. */
export interface Labd {
  readonly lab: LabFile<object>;
  /** Stops every node and then labd itself, within about 1.5 s. */
  stop(): Promise<void>;
}

/** Location and size of the lab that labd runs. */
export interface LabdConfig<Shape extends object> {
  readonly dir: string;
  readonly profile: ProfileName;
  /** Requested lab size, such as the number of stores. Omitted values come from the existing lab or the defaults. */
  readonly requestedShape: Partial<Shape>;
  /** The lab's first port. If `undefined`, the next free block of ports is used. */
  readonly basePort: number | undefined;
  readonly parentLink: 'pipe' | 'none';
}

/** Time between SIGTERM and SIGKILL at shutdown. labd guarantees that it and all its nodes exit within 2 s. */
const SHUTDOWN_GRACE_MS = 1_200;

/** How long to wait for a node process to exit after it was killed as a leftover from an earlier run of labd. */
const LEFTOVER_TIMEOUT_MS = 5_000;

/**
 * Starts a lab in a directory. Locks the directory, kills node processes left by an earlier lab daemon (labd), reserves
 * a range of ports, starts the nodes, serves the API and finally writes `lab.json`. Existing data is reused, so empty
 * the directory to reset the lab.
 *
 * @throws MedicError `MEDIC_LAB_RUNNING`, `MEDIC_HOME_UNWRITABLE`, `MEDIC_PORT_TAKEN`, or `MEDIC_USAGE` if the
 *   requested size differs from the existing lab's.
 */
export async function startLabd<Shape extends object, Role extends string>(
  kind: LabKind<Shape, Role>,
  location: LabdConfig<Shape>,
): Promise<Labd> {
  const { dir, profile, parentLink } = location;
  const self = getOwnIdentity();
  lockFolder(dir);
  const before = readLabFile(dir);
  const shape = resolveShape(kind, {
    made: before?.shape as Shape | undefined,
    requestedShape: location.requestedShape,
  });
  const saved = readStateFile(dir);
  await killLeftovers({ saved, deadlineMs: LEFTOVER_TIMEOUT_MS });

  let serve: RequestListener = (_, response) => response.writeHead(503).end();
  const server = createServer((request, response) => serve(request, response));
  const basePort = await claimPorts(server, { dir, explicit: location.basePort, kept: before?.basePort });
  const lab = buildLabFile({ before, subject: kind.subject, profile, shape, basePort, labd: self, parentLink });
  const planned = { dir, profile, shape, nodes: kind.plan({ dir, basePort, shape }) };
  kind.prepare?.(planned);
  const guardian = startWatchdog();
  const supervisor = createSupervisor({
    dir,
    saved,
    nodes: planned.nodes,
    command: (node) => kind.command(node, planned),
    now: () => new Date(),
    onStarted: guardian.watch,
  });
  serve = createApi({ identity: { labId: lab.labId, dir, pid: self.pid }, token: lab.token, supervisor });
  await supervisor.startAll();
  writeLabctl(dir);
  writeLabFile(dir, lab);

  const stop = async () => {
    await supervisor.stopAll({ graceMs: SHUTDOWN_GRACE_MS });
    guardian.stop();
    server.close();
    server.closeAllConnections();
    rmSync(getLabPaths(dir).lock, { force: true });
  };
  return { lab, stop };
}

function getOwnIdentity(): ProcessIdentity {
  return { pid: process.pid, start: readProcessStatus(process.pid)?.start ?? '' };
}

function lockFolder(dir: string): void {
  const lock = withUnwritableError(dir, () => {
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    return acquireLock(getLabPaths(dir).lock);
  });
  if (!lock.taken)
    throw new MedicError('MEDIC_LAB_RUNNING', `labd (pid ${lock.holder.pid}) is already running the lab in ${dir}`);
}

function withUnwritableError<T>(dir: string, write: () => T): T {
  try {
    return write();
  } catch (error) {
    throw new MedicError('MEDIC_HOME_UNWRITABLE', `cannot write to ${dir}: ${(error as NodeJS.ErrnoException).code}`);
  }
}

/**
 * Resolves the lab's size from the defaults, the existing lab and the requested values. The size cannot change after
 * the first start, because the nodes' data depends on it.
 */
function resolveShape<Shape extends object>(
  { usualShape }: Pick<LabKind<Shape, string>, 'usualShape'>,
  { made, requestedShape }: { readonly made: Shape | undefined; readonly requestedShape: Partial<Shape> },
): Shape {
  const shape = { ...usualShape, ...made };
  const requestedParts = (Object.keys(shape) as (keyof Shape & string)[]).filter(
    (part) => requestedShape[part] !== undefined,
  );
  const other = requestedParts.find((part) => made !== undefined && requestedShape[part] !== shape[part]);
  if (other !== undefined) {
    throw new MedicError(
      'MEDIC_USAGE',
      `cannot use --${other} ${requestedShape[other]}: this lab was created with ${shape[other]}`,
      'To change this setting, create a new lab in an empty directory.',
    );
  }
  return { ...shape, ...Object.fromEntries(requestedParts.map((part) => [part, requestedShape[part]])) };
}

function buildLabFile({
  before,
  ...now
}: Pick<LabFile<object>, 'subject' | 'profile' | 'shape' | 'basePort' | 'labd' | 'parentLink'> & {
  before?: LabFile<object>;
}): LabFile<object> {
  return {
    kind: 'medic-lab',
    version: 1,
    labId: before?.labId ?? randomUUID(),
    createdAt: before?.createdAt ?? new Date().toISOString(),
    token: randomBytes(32).toString('base64url'),
    ...now,
  };
}

/** Installs the operator's `labctl` tool in the lab. */
function writeLabctl(dir: string): void {
  const script = compiledFile('lab/labd/labctl.ts');
  writeTool({ dir, name: 'labctl', command: [process.execPath, script, '--lab', dir] });
}
