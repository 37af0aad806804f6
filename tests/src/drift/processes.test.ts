import { describe, expect, it } from '@jest/globals';
import { type Comparison, NOTES } from '../../../src/domain/drift/comparison.js';
import { type HostProcess, listProcessFindings } from '../../../src/domain/drift/processes.js';
import { evidenceId } from '../../../src/domain/ids.js';
import { describeProcess } from '../../../src/drift/compare/render.js';
import { buildProcessCandidate } from '../../../src/drift/rules/processes.js';
import { comparisonWith, differs, fatal, minutesAgo } from './comparisons.js';
import { diagnose, RESTART } from './diagnose.js';

const process = (pid: number, rest: Partial<HostProcess> = {}): HostProcess => ({
  pid,
  parent: 1,
  program: 'worker',
  state: 'running',
  startedAt: minutesAgo(600),
  user: 'app',
  unit: null,
  command: 'worker --queue mail',
  cpuPercent: 0,
  memoryMib: 1,
  ...rest,
});
const table = (own: HostProcess[], others: HostProcess[] = []) => ({
  main: 10,
  count: own.length,
  own,
  gone: [],
  others,
});
const blame = (rest: Partial<Comparison>) =>
  buildProcessCandidate({ comparison: comparisonWith({ snapshotAt: minutesAgo(5), ...rest }), id: evidenceId(2) });

describe("a comparison's heading", () => {
  it.each([
    ['process paused', 'a signal stopped the main process', 'running', [process(10, { state: 'stopped' })]],
    ['process paused', 'a tracer stopped the main process', 'running', [process(10, { state: 'traced' })]],
    ['process running', 'only a child is stopped', 'running', [process(10), process(11, { state: 'stopped' })]],
    ['process failing', 'it also keeps restarting', 'failing', [process(10, { state: 'stopped' })]],
  ] as const)('says "%s" if %s', (heading, _, state, own) => {
    expect(describeProcess(comparisonWith({ process: state, processes: table([...own]) }))).toBe(heading);
  });
});

describe('the rules for processes', () => {
  it.each([
    ['a stopped main process', table([process(10, { state: 'stopped' })])],
    [
      'a child that was stopped while the node was healthy',
      table([process(11, { state: 'stopped', wasHealthyWith: true })]),
    ],
    ['a zombie', table([process(11, { state: 'zombie' })])],
    ['a busy neighbour', table([process(10)], [process(20, { holds: [{ kind: 'cpu' }] })])],
    ['a tracer that is older than the snapshot', table([process(10, { tracer: 20 })], [process(20)])],
  ])('do not blame %s', (_, processes) => {
    expect(blame({ processes })).toBeNull();
  });

  it('hand over what is unusual, with direct contact before mere load', () => {
    const others = [
      process(20, { holds: [{ kind: 'cpu' }] }),
      process(21, { holds: [{ kind: 'connections', count: 90 }] }),
    ];
    expect(listProcessFindings(table([process(10)], others))).toEqual([
      expect.stringContaining('PID 21'),
      expect.stringContaining('PID 20'),
    ]);
  });

  it('send no signal if a note asks to leave the host alone', () => {
    const processes = table([process(11, { state: 'stopped' })]);
    const notices = [{ kind: 'keep-note', source: '/etc/motd', text: 'do not touch the worker' } as const];
    expect(blame({ processes })?.repair?.steps).toMatchObject([{ change: { pid: 11, signal: 'CONT' } }]);
    expect(blame({ processes, notices })).toMatchObject({ cause: { class: 'child-stopped' } });
    expect(blame({ processes, notices })?.repair).toBeUndefined();
  });

  it('send no signal if the notes could not be read', () => {
    const processes = table([process(11, { state: 'stopped' })]);
    const candidate = blame({ processes, notChecked: [{ what: NOTES, why: 'find is not installed' }] });
    expect(candidate).toMatchObject({ cause: { class: 'child-stopped' } });
    expect(candidate?.repair).toBeUndefined();
  });

  it("end the topmost holder of the node's lock, but only if an error is about the lock", () => {
    const holds = [{ kind: 'lock', name: '/data/app/LOCK' } as const];
    const held = {
      differences: [differs('lock', '/data/app/LOCK', ['unit app', 'program worker'])],
      processes: table([], [process(21, { parent: 20, holds }), process(20, { holds })]),
    };
    expect(diagnose({ ...held, errors: [fatal('cannot lock /data/app/LOCK')] })?.changes).toEqual([
      { kind: 'signal-process', pid: 20, program: 'worker', signal: 'TERM' },
      RESTART,
    ]);
    expect(diagnose({ ...held, errors: [] })).toMatchObject({ cause: 'lock-taken', changes: undefined });
  });
});
