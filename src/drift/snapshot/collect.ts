import { type Comparison, describeWholeHost, getDifferenceKey } from '../../domain/drift/comparison.js';
import { instant } from '../../domain/ids.js';
import type { Result } from '../../domain/result.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import { redact } from '../../domain/text/redact.js';
import type { Host } from '../../host/host.js';
import { parseAddress } from '../../subject/address.js';
import type { NodeDescription, RuntimeSettings } from '../../subject/members.js';
import type { HttpResult, SubjectObserver } from '../../subject/observer.js';
import type { HostFiles } from '../host-index/files.js';
import { type HostIndex, waitForIndex } from '../host-index/host-index.js';
import { parseDefinition } from './container-facts.js';
import { describeClock, type Fact, parseListeners, parseLocks, parseMounts, parseSysctls } from './host-facts.js';
import { readNodeAndHost, type SharingOptions } from './host-wide.js';
import type { KeyedHash } from './keyed-hash.js';
import { parseInterfaces, parseNetworkTables } from './network-facts.js';
import { listConfiguredSecrets } from './node-secrets.js';
import { parseContents, parseDataFiles, parseMetadata } from './path-facts.js';
import {
  type ManagerReport,
  parseAccounts,
  parseLimits,
  parseManagerReport,
  parseProcessState,
} from './process-facts.js';
import { listOwnProcesses } from './process-table.js';
import type { Records } from './records.js';
import type { ScriptResult } from './run-script.js';
import { redactValue } from './secrets.js';
import { indexFacts, type Snapshot } from './snapshot.js';
import { withholdClosedFiles } from './stored-masks.js';

const MAX_SETTINGS = 2_000;
const MAX_DEPTH = 6;
const MAX_VALUE_LENGTH = 1_000;

function parseSettings(
  { status, body }: HttpResult,
  further: readonly (readonly [string, string])[],
  { ignored }: RuntimeSettings,
  secrets: readonly string[],
  hash: KeyedHash | undefined,
): readonly Fact[] | null {
  const parsed = status === 200 ? parseJsonOrUndefined(body) : null;
  if (typeof parsed !== 'object' || parsed === null) return null;
  const pairs = Array.isArray(parsed)
    ? parsed.flatMap((name: unknown, at) => (at % 2 === 0 ? flatten(parsed[at + 1], [String(name)]) : []))
    : flatten(parsed, []);
  return pairs
    .filter(([name, value]) => !ignored?.test(name) && name.length + value.length <= MAX_VALUE_LENGTH)
    .slice(0, MAX_SETTINGS)
    .concat(further)
    .map(([name, value]) => ['setting', name, redactValue(name, value, secrets, hash)]);
}

async function readMoreSettings({ more = [] }: RuntimeSettings, deps: CollectDeps, signal?: AbortSignal) {
  const lists = [more].flat().map(async (query) => {
    const { status, body } = await deps.http(query.call, signal);
    return status === 200 ? query.parse(body) : [];
  });
  return (await Promise.all(lists)).flat();
}

function flatten(value: unknown, path: readonly string[]): (readonly [string, string])[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value) || path.length >= MAX_DEPTH)
    return [[path.join('.'), typeof value === 'string' ? value : JSON.stringify(value ?? null)]];
  return Object.entries(value).flatMap(([name, inner]) => flatten(inner, [...path, name]));
}

export interface CollectDeps {
  readonly hosts: ReadonlyMap<string, Host>;
  readonly http: SubjectObserver<unknown>['http'];
  readonly secrets: readonly string[];
  /** Receives the secrets in a node's configuration whenever it has been read. */
  readonly onSecrets?: (node: NodeDescription, values: readonly string[]) => void;
  /** Receives every reading of a node's process and files, before its caller does. It must not throw. */
  readonly onReading?: (node: NodeDescription, reading: Collection) => Promise<void>;
  /** Keys the digests of hidden text. Without it, a container's environment and Compose files are not compared. */
  readonly getHash?: () => Promise<KeyedHash>;
  /** `false` if the host also runs a service that this one's tickets may not see. */
  readonly isHostOpen?: (host: string) => boolean;
  readonly findIndex?: (host: string) => HostIndex | undefined;
  readonly now: () => number;
}

export interface CollectOptions extends SharingOptions {
  /** @default true */
  readonly readsSettings?: boolean;
}

export interface Collection extends ScriptResult {
  readonly snapshot: Snapshot;
  /** Medic's own secrets, and those in the node's configuration. They must not be stored. */
  readonly secrets: readonly string[];
  /** What the snapshot's digests were made with. */
  readonly hash?: KeyedHash;
  readonly report: ManagerReport;
  /** Omitted if the host has no index, or if the reading did not need it. */
  readonly hostFiles?: Result<HostFiles>;
  readonly notChecked: Comparison['notChecked'];
}

/** Reads a node's current state with one command on its host and one query to the service. Never throws. */
export async function collect(node: NodeDescription, options: CollectOptions, deps: CollectDeps): Promise<Collection> {
  const { readsSettings = true, signal } = options;
  const index = (options.part ?? 'node') === 'node' && !options.kind ? deps.findIndex?.(node.host) : undefined;
  const indexing = index?.read(options.hostFactsAfterMs);
  const [{ records, clock, failure, needsMoreTime }, response, more, hash] = await Promise.all([
    readNodeAndHost(node, options, deps),
    node.settings && readsSettings ? deps.http(node.settings.call, signal) : null,
    node.settings && readsSettings ? readMoreSettings(node.settings, deps, signal) : [],
    deps.getHash?.().catch(() => undefined),
  ]);
  const report = parseManagerReport(records);
  const atMs = deps.now();
  const hostFiles = failure === null && indexing ? await waitForIndex(indexing) : undefined;
  const nearby = hostFiles?.ok ? await index?.listSecrets(hostFiles.value, records.names('config-folder')) : [];
  const configured = listConfiguredSecrets(node, records, report, nearby);
  if (configured.length > 0 || (failure === null && options.part !== 'network')) deps.onSecrets?.(node, configured);
  const secrets = [...deps.secrets, ...configured];
  const settings = response && node.settings ? parseSettings(response, more, node.settings, secrets, hash) : [];
  const notChecked = [
    ...(failure === null ? [] : [{ what: describeWholeHost(node.host), why: failure }]),
    ...listUnread(records, node),
    ...(settings === null ? [{ what: 'runtime settings', why: explainResponse(response) }] : []),
  ];
  const readings = { records, report, clock, secrets, hash };
  const whole = buildSnapshot(node, readings, settings ?? [], options.known?.ports ?? [], atMs);
  const snapshot = withholdClosedFiles(
    { ...whole, ...findConfigFolders(node, records, deps) },
    deps.hosts.get(node.host),
  );
  const collection = { ...readings, snapshot, hostFiles, notChecked, failure, needsMoreTime };
  if (failure === null && options.part !== 'network' && !options.kind) await deps.onReading?.(node, collection);
  return collection;
}

/** For a node that passes its checks. Returns `null` if the snapshot is incomplete or the process stopped. */
export async function takeSnapshot(
  node: NodeDescription,
  deps: CollectDeps,
  options: Pick<SharingOptions, 'signal' | 'patience' | 'hostFactsAfterMs'> = {},
): Promise<Snapshot | null> {
  const collection = await collect(node, { ...options, readsErrors: false }, deps);
  return isUsable(node, collection) ? collection.snapshot : null;
}

/** Checks that a reading is complete, and that the node's process has not stopped. */
export function isUsable(node: NodeDescription, { snapshot, failure, needsMoreTime }: Collection): boolean {
  const isUnidentified = snapshot.process.state === 'unknown' && node.runner.kind !== 'unknown';
  return failure === null && !needsMoreTime && !isUnidentified && snapshot.process.state !== 'stopped';
}

/** Beside a hidden service, a folder that is named after a template or a user may hold that service's files too. */
function findConfigFolders({ host, runner }: NodeDescription, records: Records, { isHostOpen }: CollectDeps) {
  const own = runner.kind === 'unknown' ? null : `/etc/${runner.name}`;
  const configFolders = records.names('config-folder').filter((one) => one === own || isHostOpen?.(host) !== false);
  return configFolders.length > 0 && { configFolders };
}

const explainResponse = (response: HttpResult | null): string =>
  response?.failure ?? `the service responded with status ${response?.status} and no settings`;

function listUnread(records: Records, { sudo, runner }: NodeDescription): Comparison['notChecked'] {
  const remedy = sudo
    ? 'sudo does not allow `bash` without a password'
    : 'medic.yaml does not set `access: repair` for this host';
  const isFinal = records.output('uid') === '0' || runner.kind === 'lab';
  const denied = isFinal ? 'permission denied' : `permission denied, and ${remedy}`;
  return [
    ...records.listSkipped().map(({ what, why }) => ({ what, why: why === 'denied' ? denied : why })),
    ...records.names('denied').map((path) => ({ what: `contents of ${path}`, why: denied })),
  ];
}

export function describeIdentity({ name, host, runner, addresses }: NodeDescription): Record<string, string> {
  const parts = addresses.flatMap((address, at) => [
    [`address ${at}`, address],
    [`host ${at}`, parseAddress(address).host],
    [`port ${at}`, parseAddress(address).port],
  ]);
  return { name, host, ...(runner.kind === 'unknown' ? {} : { runner: runner.name }), ...Object.fromEntries(parts) };
}

function buildSnapshot(
  node: NodeDescription,
  { records, report, clock, secrets, hash }: Pick<Collection, 'records' | 'report' | 'clock' | 'secrets' | 'hash'>,
  settings: readonly Fact[],
  knownPorts: readonly number[],
  atMs: number,
): Snapshot {
  const { runner, addresses } = node;
  const { inodes, ...metadata } = parseMetadata(records);
  const contents = parseContents(records, inodes, secrets, clock.nowMs, hash);
  const declaredPorts = addresses.map((address) => Number(parseAddress(address).port)).filter(Boolean);
  const listeners = parseListeners(records, runner, [...declaredPorts, ...knownPorts]);
  const accounts = parseAccounts(records);
  const tables = parseNetworkTables(records);
  const definition = parseDefinition(records, secrets, hash);
  const hasClock = records.output('clock') !== undefined && runner.kind !== 'lab';
  const facts: readonly Fact[] = [
    ...metadata.facts,
    ...contents.facts,
    ...report.properties.map(([name, value]): Fact => ['unit', name, redactValue(name, value, secrets, hash)]),
    ...(definition?.facts ?? []),
    ...parseLimits(records),
    ...accounts.facts,
    ...listeners.facts,
    ...parseLocks(records, runner),
    ...[...records.all('job')].map(([name, checksum]): Fact => ['job', name, checksum]),
    ...parseMounts(records, [...Object.keys(inodes), ...records.names('missing')]),
    ...tables.flatMap(([table, entries]) =>
      entries.map((entry): Fact => [table, redact(entry, { known: secrets }).text, 'present']),
    ),
    ...parseInterfaces(records),
    ...parseSysctls(records),
    ...(hasClock ? [['clock', 'offset', describeClock(clock)] as const] : []),
    ...settings,
  ];
  const dataDirs = records.names('data');
  const startFiles = records.names('start');
  const listed = new Set([...dataDirs, ...startFiles]);
  const unread = records.names('skip');
  const hostname = records.output('hostname');
  // Discard directory listings if the script was cut off, because their entries may not all have been reported.
  const listings = records.output('end') === undefined ? [] : [...records.all('listing')];
  return {
    at: instant(atMs),
    role: node.role,
    ...(node.settings?.isShared && { sharesSettings: true }),
    identity: {
      ...describeIdentity(node),
      ...(hostname ? { hostname } : {}),
      ...(dataDirs[0] ? { data: dataDirs[0] } : {}),
    },
    bootId: records.output('boot'),
    process: parseProcessState(records, report, clock),
    processes: listOwnProcesses({ records, clock, secrets }),
    dependencies: {
      unit: runner.kind === 'systemd' ? runner.name : null,
      user: accounts.user,
      workingDirectory: records.output('cwd') ?? null,
      startFiles,
      dataDirs,
      paths: [...new Set([...records.names('log'), ...records.names('named')])].filter((path) => !listed.has(path)),
      ports: listeners.ports,
      addresses,
    },
    logFiles: records.names('log'),
    facts: indexFacts(facts.map(([kind, name, value]) => [getDifferenceKey({ kind, name }), value])),
    lines: { ...contents.lines, ...definition?.lines },
    ...(definition && { container: definition.container }),
    inodes,
    completeKinds: [
      ...tables.map(([table]) => table),
      ...(records.output('locks') === undefined ? [] : ['lock' as const]),
      ...(records.output('jobs') === undefined ? [] : ['job' as const]),
    ],
    ...(unread.length > 0 && { unread }),
    listings: Object.fromEntries(listings.map(([path, how]) => [path, how === 'all' ? how : 'stable'])),
    outliers: records.names('outlier'),
    dataFiles: parseDataFiles(records),
  };
}
