import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MAX_LISTED_CHANGES } from '../../src/domain/change-log/logged-change.js';
import { openChangeLog } from '../../src/evidence/change-log.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { openTodos, type Todos } from '../../src/evidence/todos.js';
import { BOUNDS } from './checker/bounds.js';
import { isOpen } from './checker/facts.js';
import { Fleet, type Upset } from './fleet.js';
import { describeEvent, getEndS, type History, listServices } from './history.js';
import { clock, START_MS } from './platform/clock.js';
import { beginHistory } from './platform/install.js';
import { SimulatedTemporal } from './platform/temporal.js';
import { RunRecord } from './record.js';
import { TicketReader } from './ticket-reader.js';
import { actAsAssistant } from './world/assistant.js';
import { buildMedicYaml, NODES } from './world/estate.js';
import { SimulatedHost } from './world/host.js';
import { createHttpServers } from './world/http.js';
import { createModel } from './world/model.js';
import { People } from './world/people.js';
import { Askers } from './world/questions.js';
import { World } from './world/world.js';

/** How often tickets are read and people act. */
const ROUND_S = 5;
const WAIT_FOR_STEP_S = 300;

/** Runs a new Medic through a history. Only one can run at a time, because they share the process's clock. */
export async function runHistory(history: History): Promise<RunRecord> {
  const folder = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'medic-simulation-'));
  const record = new RunRecord(history);
  const world = new World(record);
  const { maxHistoryEvents, upgradeAtS = 0 } = history;
  const temporal = new SimulatedTemporal({ maxHistoryEvents, upgradeAtMs: START_MS + upgradeAtS * 1_000 });
  const onError = (error: unknown) => void record.errors.push((error as Error).stack ?? String(error));
  beginHistory({ answer: createHttpServers(world), onError });
  await clock.drive(new Run(world, temporal, folder).play(), () => temporal.listAlarms()).catch(onError);
  temporal.errors.forEach(onError);
  for (const run of temporal.runs) {
    const failed = run.ending?.event.workflowExecutionFailedEventAttributes;
    if (failed) onError(`${run.options.workflowId} failed: ${failed.failure?.message}`);
    await clock.drive(run.unload(), () => []);
  }
  rmSync(folder, { recursive: true });
  return record;
}

class Run {
  private readonly fleet: Fleet;
  private readonly upsets: Upset[];
  private lastStepS = -Infinity;
  private endRound = () => {};

  constructor(
    private readonly world: World,
    private readonly temporal: SimulatedTemporal,
    folder: string,
  ) {
    const { history } = world.record;
    const [configFile, secretFile] = [join(folder, 'medic.yaml'), join(folder, 'secret')];
    writeFileSync(secretFile, 'the-key-of-the-simulated-pager', { mode: 0o600 });
    writeFileSync(configFile, buildMedicYaml(listServices(history), { ...history, secretFile }));
    const onStep = () => {
      this.lastStepS = clock.nowS;
      clock.at(clock.nowS + 1, () => this.endRound());
    };
    const hosts = new Map<string, SimulatedHost>(
      NODES.map(({ host }) => [host, new SimulatedHost(world, host, onStep)]),
    );
    this.upsets = history.events.filter(
      (event) => event.kind === 'restart' || event.kind === 'worker' || event.kind === 'hang',
    );
    this.fleet = new Fleet(world, folder, {
      configFile,
      temporal,
      createSubstitutes: (stopped) => ({
        openHosts: (listed) => new Map(listed.map(({ name }) => [name, hosts.get(name)!.connect(stopped)])),
        createModel: ({ rules }) =>
          createModel({
            rules,
            getMood: () => world.listCurrent('model').at(-1)?.mood,
            record: world.record,
          }),
      }),
    });
  }

  async play(): Promise<void> {
    const { world, temporal, fleet } = this;
    const { record } = world;
    const { history } = record;
    const tickets = new TicketReader(temporal, record, fleet.openHome());
    const client = temporal.connect();
    const people = new People(world, client, tickets.repository);
    const askers = new Askers(world, temporal, fleet.openHome());
    const todos = openTodos(openHomeStore(fleet.openHome()));
    const faultsEndS = Math.max(0, ...history.events.filter(({ kind }) => kind === 'fault').map(getEndS)) + 60;
    const lastS = Math.max(0, ...history.events.filter((one) => !('mood' in one)).map(getEndS)) + BOUNDS.settledWithinS;
    for (const event of history.events)
      record.log.push({ atS: event.atS, source: 'history', text: describeEvent(history, event) });
    world.schedule();
    await fleet.startAll();
    try {
      while (clock.nowS < ([...tickets.latest.values()].some(isOpen) ? lastS : faultsEndS)) {
        await new Promise<void>((resolve) => {
          this.endRound = resolve;
          clock.at(clock.nowS + ROUND_S, resolve);
        });
        if (fleet.isUp) await tickets.readChanged();
        if (fleet.isUp && world.listCurrent('chores').length > 0) await this.doChores(todos);
        if ((await this.upsetIfDue()) || !fleet.isUp) continue;
        await people.act(await askers.act([...tickets.latest.values()]));
        await actAsAssistant(world, client, tickets.latest.values());
      }
    } finally {
      record.endS = clock.nowS;
      await fleet.stopAll();
    }
    record.todos.push(...(await todos.list({ includesDone: true })).items);
    const log = openChangeLog(openHomeStore(fleet.openHome()), { known: [] });
    for (const environment of new Set(NODES.map((node) => node.environment))) {
      const { changes } = await log.list({ environment, sinceMs: 0, untilMs: Infinity, limit: MAX_LISTED_CHANGES });
      record.changes.push(...changes);
    }
    for (const { at, host, summary } of record.changes)
      record.log.push({ atS: (Date.parse(at) - START_MS) / 1_000, source: 'change', text: `${host}: ${summary}` });
  }

  private async doChores(todos: Todos): Promise<void> {
    for (const { id, text } of (await todos.list()).items) {
      const { done } = await todos.markDone(id, { by: 'ana', at: new Date().toISOString() });
      this.world.record.todoMarks.push({ id, at: done.at });
      this.world.log('world', `marked done: ${text}`);
    }
  }

  private async upsetIfDue(): Promise<boolean> {
    const [next] = this.upsets;
    if (!next) return false;
    const waitS = next.kind !== 'hang' && next.waitsForStep && this.lastStepS < next.atS ? WAIT_FOR_STEP_S : 0;
    if (clock.nowS < next.atS + waitS || !(await this.fleet.apply(next))) return false;
    this.upsets.shift();
    return true;
  }
}
