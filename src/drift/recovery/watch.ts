import { describeWholeHost } from '../../domain/drift/comparison.js';
import { describeUnreadNode, type NodeRecovery, type RecoveredNode } from '../../domain/drift/recovery.js';
import type { Target } from '../../domain/ids.js';
import { MASK, toOneLine } from '../../domain/text/plain-text.js';
import { redact } from '../../domain/text/redact.js';
import type { ObjectStore } from '../../evidence/object-store.js';
import { runAndCollect } from '../../host/collect.js';
import type { NodeDescription } from '../../subject/members.js';
import type { RecoveryRequest, RecoveryWatch, TicketFault } from '../../subject/type.js';
import { listKnownDependencies } from '../compare/known-dependencies.js';
import { type CollectDeps, type Collection, collect } from '../snapshot/collect.js';
import { buildProcessTable } from '../snapshot/process-table.js';
import { Records } from '../snapshot/records.js';
import type { BaselineStore } from '../snapshot/store.js';
import { redactStored } from '../snapshot/stored-masks.js';
import { compareReadings, type FaultReading, inferStart, listResumed, listSuspects } from './changes.js';
import { buildJournalCommand, MAX_ENTRIES, type Period, parseJournal } from './journal.js';
import { FaultStore } from './store.js';

interface WatchDeps extends CollectDeps {
  readonly service: string;
  readonly objects: ObjectStore;
  readonly store: BaselineStore;
  readonly limit: (task: () => Promise<void>) => Promise<void>;
  readonly signal: AbortSignal;
  readonly canReload: (node: Target) => Promise<boolean>;
}

const MAX_RECENT = 10;
const MAX_EVENTS = 10;
const MAX_COMMAND_CHARS = 200;
/** A node can pass its checks shortly before systemd logs the end of its start. */
const GRACE_MS = 2_000;
const JOURNAL = 'reloads and sudo commands';

const WRITES_TEXT = /\b(sed|perl|awk|echo|printf)\s/;
const NAMES_SECRET = /passw|(require|auth.|db.|pg)pass|masterauth|secret|token|credential|api.?key|\.key\b/i;
const TAKES_SECRET = /\b(user(add|mod)\b.{0,200}? -p|unseal |vault login )/;

/** A secret can be anywhere in a script that edits a file, so the rest of such a command is left out. */
function hideWrittenSecret(command: string): string {
  const start = (NAMES_SECRET.test(command) && WRITES_TEXT.exec(command)) || TAKES_SECRET.exec(command);
  return start ? command.slice(0, start.index) + start[0] + MASK : command;
}

/** Keeps a ticket's first reading of each node, and compares it with the node after the recovery. */
export class FaultSnapshots implements RecoveryWatch<NodeDescription> {
  readonly #kept: FaultStore<FaultReading>;
  readonly #deps: WatchDeps;
  #recent: readonly FaultReading[] = [];

  constructor(deps: WatchDeps) {
    this.#deps = deps;
    this.#kept = new FaultStore(deps.objects, deps.service);
  }

  /** Receives what comparisons read, so that most nodes need no further read. */
  onRead(collection: Collection): void {
    const processes = collection.failure === null && buildProcessTable(collection, undefined);
    const { snapshot, notChecked } = collection;
    if (processes) this.#recent = [...this.#recent, { snapshot, processes, notChecked }].slice(-MAX_RECENT);
  }

  async keep(node: NodeDescription, fault: TicketFault, mayRead: boolean): Promise<void> {
    const { store, limit, signal, now } = this.#deps;
    if (await this.#kept.read(node.name, fault)) return;
    if (mayRead && !this.#findRecent(node, fault)) {
      const known = listKnownDependencies((await store.read(node)) ?? undefined, { isOwn: true });
      await limit(async () => this.onRead(await collect(node, { known, readsErrors: true, signal }, this.#deps)));
    }
    const reading = this.#findRecent(node, fault);
    if (!reading || signal.aborted) return;
    await this.#kept.write(node.name, fault, reading, now());
  }

  listKept(fault: TicketFault): Promise<readonly Target[]> {
    return this.#kept.list(fault);
  }

  async observe(node: NodeDescription, request: RecoveryRequest): Promise<RecoveredNode> {
    const { service, store } = this.#deps;
    const { since, until, signal } = request;
    const kept = (await this.#kept.read(node.name, request)) ?? this.#findRecent(node, request);
    const broken = kept && kept.snapshot.at < until ? kept : undefined;
    const latest = (await store.read(node))?.latest ?? broken?.snapshot;
    const known = listKnownDependencies(latest && { atStart: broken?.snapshot ?? latest, latest }, { isOwn: true });
    const after = await collect(node, { known, readsErrors: false, patience: 'full', signal }, this.#deps);
    const place = { service, node: node.name, host: node.host };
    if (after.failure !== null)
      return { recovery: describeUnreadNode(place, describeWholeHost(node.host), after.failure) };

    const period = { fromMs: Date.parse(since), toMs: Date.parse(until) + GRACE_MS, offsetMs: after.clock.offsetMs };
    const suspects = broken ? listSuspects(broken) : [];
    const records = await this.#readJournal(node, period, suspects, signal);
    const { unit } = after.snapshot.dependencies;
    const journal = parseJournal(records, unit, period);
    const isLogged = journal && !journal.hasUntypedJobs && node.runner.kind === 'systemd' && !node.runner.isUserUnit;
    const restarts = [
      ...(journal?.restarts.filter(({ isOwn }, at, all) => isOwn || at >= all.length - MAX_EVENTS) ?? []),
      ...(isLogged ? [] : inferStart(unit ?? node.name, broken?.snapshot, after.snapshot, period)),
    ];
    const wasRestarted = restarts.some((one) => one.isOwn && !one.isAutomatic && one.action !== 'reload');
    const { differences, notChecked } = broken
      ? compareReadings(redactStored(broken.snapshot, this.#deps.hosts.get(node.host), after.hash), after, period)
      : describeUnreadNode(place, 'changes', 'the node was not read during the fault');
    const commands = journal?.commands ?? [];
    const gaps = [
      ...notChecked,
      ...(journal ? [] : [{ what: JOURNAL, why: 'the journal could not be read' }]),
      ...(journal?.hasUntypedJobs ? [{ what: 'reloads and restarts', why: 'that needs systemd 236 or later' }] : []),
      ...(journal?.isCutOff ? [{ what: 'earlier journal entries', why: `the limit is ${MAX_ENTRIES}` }] : []),
      ...(commands.length > MAX_EVENTS ? [{ what: 'earlier sudo commands', why: `the limit is ${MAX_EVENTS}` }] : []),
      ...(broken ? [...broken.notChecked, ...after.notChecked] : []),
    ];
    const secrets = [...after.secrets, ...request.secrets];
    const mask = (text: string) => redact(text, { known: secrets }).text;
    const found: NodeRecovery = {
      ...place,
      brokenAt: broken?.snapshot.at ?? null,
      differences,
      restarts,
      ended: suspects
        .filter(({ pid }) => records.all('ended').has(String(pid)))
        .filter((one) => !wasRestarted || !broken?.processes.own.includes(one)),
      resumed: broken ? listResumed(broken, after.snapshot) : [],
      commands: commands
        .slice(-MAX_EVENTS)
        .map((one) => ({ ...one, command: toOneLine(hideWrittenSecret(mask(one.command)), MAX_COMMAND_CHARS) })),
      notChecked: [...new Map(gaps.map((one) => [one.what, one])).values()].slice(0, MAX_EVENTS),
    };
    const masked = JSON.stringify(found, (_, value: unknown) => (typeof value === 'string' ? mask(value) : value));
    const recovery: NodeRecovery = { ...JSON.parse(masked), ...place };
    if (!broken || notChecked.length > 0) return { recovery };
    const dependencies = { ...after.snapshot.dependencies, peerAddresses: [] };
    const canReload = await this.#deps.canReload(node.name);
    return { recovery, comparison: { dependencies, ...(canReload && { canReload }) } };
  }

  async #readJournal(
    { host: name, runner, sudo }: NodeDescription,
    period: Period,
    suspects: readonly { readonly pid: number }[],
    signal: AbortSignal,
  ): Promise<Records> {
    const host = this.#deps.hosts.get(name);
    // The journal of the machine around a lab or a container is not the node's.
    if (!host || runner.kind === 'lab' || (runner.kind === 'container' && runner.isHost)) return new Records('');
    const pids = suspects.map(({ pid }) => pid);
    const request = { command: buildJournalCommand(period, pids, sudo), timeoutMs: 16_000, maxBytes: 2 ** 21 };
    return new Records((await runAndCollect(host, { ...request, canShareConnection: true }, signal)).output);
  }

  #findRecent({ name }: NodeDescription, { since }: TicketFault): FaultReading | undefined {
    return this.#recent.find(({ snapshot }) => snapshot.identity.name === name && snapshot.at >= since);
  }
}
