import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { StandIns } from '../../../../activities/stand-ins.js';
import { createClaims } from '../../../../app/worker/owners/claims.js';

const SUBJECTS = ['a', 'b', 'c'];
const pass = (seconds) => jest.advanceTimersByTimeAsync(seconds * 1_000);

/** `west` has no service until `east` is lost. The test decides when a monitor arrives from Temporal. */
async function loseEast() {
  const [runs, monitors, started, warnings] = [new Map(), new Set(), [], []];
  const temporal = { isDown: false };
  const give = (name) => new Map(SUBJECTS.map((subject) => [subject, name]));
  const owners = {
    name: 'west',
    term: 0,
    peers: [{ name: 'east' }],
    all: give('east'),
    isOwn: (subject) => owners.all.get(subject) === 'west',
    getQueues: () => ({ watch: 'west' }),
  };
  const standIns = new StandIns({
    monitor: (subject, run) => new Promise((end) => runs.set(subject, { ...run, end })),
    isOwn: owners.isOwn,
    warn() {},
  });
  const start = async (_, { args }) => {
    if (temporal.isDown) throw new Error('down');
    started.push(args[0].subject);
  };
  const claim = createClaims({
    client: { workflow: { start } },
    taskQueue: 'medic',
    subjects: SUBJECTS,
    heartbeatMs: 1,
    owners,
    isWatching: (subject) => runs.has(subject) || monitors.has(subject),
    standIns,
    warn: (message) => warnings.push(message),
    now: Date.now,
  });
  const refresh = () => claim(new AbortController().signal).then(() => pass(3));
  await refresh();
  Object.assign(owners, { peers: [], all: give('west') });
  const arrive = (subject) => {
    monitors.add(subject);
    standIns.relieve(subject);
  };
  const returnEast = () => {
    Object.assign(owners, { peers: [{ name: 'east' }], all: give('east') });
    for (const { end } of runs.values()) end();
  };
  return { runs, started, warnings, temporal, refresh, arrive, returnEast };
}

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

describe("a lost worker's services", () => {
  it('are all sampled at once, while their monitors move one at a time', async () => {
    const { runs, started, refresh, arrive } = await loseEast();
    await refresh();
    await refresh();
    expect([[...runs.keys()], started]).toEqual([SUBJECTS, ['a']]);
    arrive('a');
    await refresh();
    expect([runs.get('a').isOver(), runs.get('b').isOver(), started]).toEqual([true, false, ['a', 'b']]);
  });

  it('do not wait for their turn once a check fails, and move only once', async () => {
    const { runs, started, refresh, arrive } = await loseEast();
    await refresh();
    runs.get('c').onFailure();
    await refresh();
    expect(started).toEqual(['a', 'c']);
    for (const subject of ['a', 'c', 'b']) await refresh().then(() => arrive(subject));
    await refresh();
    expect(started).toEqual(['a', 'c', 'b']);
  });

  it('stay sampled while Temporal fails, and all move when it is back', async () => {
    const { runs, started, warnings, temporal, refresh, arrive } = await loseEast();
    temporal.isDown = true;
    for (let round = 0; round < 30; round += 1) await refresh();
    expect([warnings.length > 0, [...runs.values()].some((run) => run.isOver())]).toEqual([true, false]);
    temporal.isDown = false;
    for (let round = 0; round < 30; round += 1) await refresh().then(() => started.forEach(arrive));
    expect(started.toSorted()).toEqual(SUBJECTS);
  });

  it('keep the monitors that have not moved if the worker returns', async () => {
    const { started, refresh, returnEast } = await loseEast();
    await refresh();
    returnEast();
    for (let round = 0; round < 30; round += 1) await refresh();
    expect(started).toEqual(['a']);
  });
});
