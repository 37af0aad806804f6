import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { execa } from 'execa';
import type { Evidence } from '../../src/domain/diagnosis/evidence.js';
import type { ShellCall } from '../../src/domain/diagnosis/query.js';
import type { ReasonerInput } from '../../src/domain/diagnosis/reasoner-input.js';
import { evidenceId, instant, ticketId } from '../../src/domain/ids.js';
import { fingerprint } from '../../src/domain/monitor/violation.js';
import { runAndCollect } from '../../src/host/collect.js';
import { createLocalHost } from '../../src/host/local.js';
import { createRulesReasoner } from '../../src/reasoner/rules.js';
import type { OpenSubject, SubjectType } from '../../src/subject/type.js';
import { packageRoot } from '../../src/util/package-root.js';
import { firstAttempt } from '../support/first-attempt.js';

const page = (name: string) => readFileSync(join(packageRoot(), 'docs', name), 'utf8');

describe('the architecture page', () => {
  it('mentions only files that exist', () => {
    const named = [
      ...page('architecture.md').matchAll(/`((?:src|workflows|activities|subjects|lab|chaos|app)\/[\w./-]*)`/g),
    ].map(([, path]) => path);
    expect(named.length).toBeGreaterThan(25);
    expect(named.filter((path) => !existsSync(join(packageRoot(), path ?? '')))).toEqual([]);
  });
});

/** Runs the tutorial's code in a directory tree in which its imports resolve. */
describe('the service that the tutorial adds', () => {
  const root = mkdtempSync(join(tmpdir(), 'medic-architecture-'));
  const state = join(root, 'state');
  const host = createLocalHost({ name: 'mail-1', path: `${root}:/usr/bin:/bin` });
  let relay: OpenSubject<{ readonly at: string }>;

  beforeAll(async () => {
    layOut(root);
    writeFileSync(join(root, 'relayctl'), RELAYCTL.replaceAll('STATE', state));
    chmodSync(join(root, 'relayctl'), 0o755);
    const { RELAY_TYPE } = (await import(join(root, 'subjects/relay/type.ts'))) as { RELAY_TYPE: SubjectType };
    relay = (await RELAY_TYPE.open({ name: 'relay', type: 'relay', hosts: [] }, {
      hosts: new Map([['mail-1', host]]),
      now: Date.now,
    } as never)) as typeof relay;
  });
  afterAll(() => rmSync(root, { recursive: true, force: true }));

  it('passes the type check', async () => {
    const compiler = join(packageRoot(), 'node_modules/typescript/bin/tsc');
    const { stdout, exitCode } = await execa(process.execPath, [compiler, '-p', root], { reject: false });
    expect({ stdout, exitCode }).toEqual({ stdout: '', exitCode: 0 });
  });

  it('is healthy while forwarding', async () => {
    writeFileSync(state, 'forwarding');
    expect(await check()).toEqual({ invariant: 'forwards', known: true, broken: [] });
  });

  it('reports no violation when its state is unknown', async () => {
    rmSync(state);
    expect(await check()).toMatchObject({ known: false, broken: [] });
  });

  it('is repaired when left paused: the rules query the reason and propose a resume, which fixes it', async () => {
    writeFileSync(state, 'paused');
    const asked = await think([]);
    expect(asked).toMatchObject({ kind: 'look', calls: [{ command: 'relayctl why' }] });
    const answer = await answered({ kind: 'shell', host: 'mail-1', command: 'relayctl why' });
    const step = await think([answer]);
    expect(step).toMatchObject({
      kind: 'propose',
      proposal: { cause: { class: 'left-paused' }, steps: [{ action: 'resume-relay', target: 'relay' }] },
    });
    const [resume] = relay.subject.actions;
    const clusterState = await relay.observer.observe('placement');
    expect(resume?.precondition(clusterState, 'relay').verdict).toBe('yes');
    await run(resume?.call('relay', clusterState) as ShellCall);
    const after = await relay.observer.observe('placement');
    expect(resume?.isDone(after, 'relay').verdict).toBe('yes');
    expect(relay.subject.causes[0]?.isGone(after, 'relay').verdict).toBe('yes');
  });

  it('is escalated when an operator paused it for a reason', async () => {
    writeFileSync(state, 'paused');
    writeFileSync(`${state}.why`, 'ana: moving the disk');
    const answer = await answered({ kind: 'shell', host: 'mail-1', command: 'relayctl why' });
    expect(await think([answer])).toMatchObject({ kind: 'escalate', why: expect.stringContaining('moving the disk') });
  });

  const check = async () => relay.subject.checks[0]?.check(await relay.observer.observe('vitals'));
  const run = ({ command }: ShellCall) => runAndCollect(host, { command, timeoutMs: 5_000, maxBytes: 1_024 });

  async function answered(call: ShellCall): Promise<Evidence & { readonly body: string }> {
    const { outcome, output } = await run(call);
    const id = evidenceId(2);
    return { id, at: instant(Date.now()), call, exit: outcome.exitCode, body: output } as Evidence & { body: string };
  }

  /** Runs one turn of the rules on the relay's current state. */
  async function think(evidence: readonly (Evidence & { readonly body: string })[]) {
    const clusterState = await relay.observer.observe('placement');
    const [broken] = relay.subject.checks[0]?.check(clusterState).broken ?? [];
    const violation = { ...broken, invariant: 'forwards', fingerprint: fingerprint('relay', 'forwards', 'relay') };
    const digest = {
      ticket: ticketId('relay', 1),
      subject: 'relay',
      turn: 1,
      at: instant(Date.now()),
      violations: [violation],
      cleared: [],
      expected: [],
      others: [],
      board: [],
      proposals: [],
      refusals: [],
      picture: { evidence: evidenceId(1), lines: relay.subject.summary(clusterState) },
      evidence,
      left: { turns: 20, looks: 20, acts: 2, tokens: 0, usd: 0, wallMs: 60_000 },
    } as unknown as ReasonerInput;
    const bodies = new Map([
      [evidenceId(1), JSON.stringify(clusterState)],
      ...evidence.map(({ id, body }) => [id, body] as const),
    ]);
    const body = async (id: Evidence['id']) => bodies.get(id) ?? '';
    return (await createRulesReasoner(relay.subject).reason(digest, { body, attempt: firstAttempt() })).nextStep;
  }
});

/** A mock of the program in the example. */
const RELAYCTL = `#!/bin/sh
case "$1" in
  status) cat STATE ;;
  why) cat STATE.why 2>/dev/null || true ;;
  resume) printf forwarding > STATE ;;
esac
`;

/** Writes each code block of the tutorial to the file named on its first line. */
function layOut(root: string): void {
  const project = packageRoot();
  for (const [, file = '', code = ''] of page('tutorial.md').matchAll(/^```ts (\S+)\n(.*?)^```$/gms)) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), code);
  }
  for (const name of ['src', 'chaos', 'node_modules', 'package.json'])
    symlinkSync(join(project, name), join(root, name));
  for (const name of readdirSync(join(project, 'subjects')).filter((one) => one.endsWith('.ts')))
    symlinkSync(join(project, 'subjects', name), join(root, 'subjects', name));
  for (const name of ['shared', 'tikv/state.ts'])
    symlinkSync(join(project, 'subjects', name), join(root, 'subjects', name));
  const settings = {
    extends: join(project, 'tsconfig.json'),
    include: ['subjects/relay', 'subjects/tikv/checks'],
    compilerOptions: { rootDir: '/' },
  };
  writeFileSync(join(root, 'tsconfig.json'), JSON.stringify(settings));
}
