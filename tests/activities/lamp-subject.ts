import { dirname } from 'node:path';
import { execPath } from 'node:process';
import type { SubjectContext } from '../../activities/subject-context.js';
import type { CheckResult } from '../../src/domain/monitor/violation.js';
import { createLocalHost } from '../../src/host/local.js';
import type { CheckVerdict } from '../../src/subject/health-check.js';
import { definePlugin } from '../support/diagnosis.js';

/** A mock service for Medic to monitor: a lamp that is on or off. Its switch is a file on the local machine. */
export interface Lamp {
  /** `null` if unknown. */
  on: boolean | null;
  /** Identity of the lamp. A different serial means a different lamp. */
  serial: string;
  process?: string;
  /** If true, the lamp goes out again as soon as it is switched on. */
  flickers?: boolean;
  /** Names of other mock lamps, which the quorum check sees as dead cluster members. */
  broken?: readonly string[];
}

const getLampVerdict = (lamp: Lamp, wanted: boolean): CheckVerdict =>
  lamp.on === null
    ? { verdict: 'unknown', reason: 'nobody can see the lamp' }
    : { verdict: lamp.on === wanted ? 'yes' : 'no', reason: `the lamp is ${lamp.on ? 'on' : 'off'}` };

const checkLampIsOn = (lamp: Lamp): CheckResult => ({
  invariant: 'lamp-on',
  known: lamp.on !== null,
  broken: lamp.on === false ? [{ target: 'lamp', severity: 'high', message: 'the lamp is off' }] : [],
});

export const LAMP_SUBJECT = definePlugin<Lamp>({
  name: 'lamp',
  checks: [{ name: 'lamp-on', title: 'the lamp is on', use: 'files', check: checkLampIsOn }],
  causes: [{ class: 'lamp-dark', title: 'it is dark', isGone: (lamp) => getLampVerdict(lamp, true) }],
  actions: [
    {
      name: 'switch-on',
      describe: (target) => `switch ${target} on`,
      cures: ['lamp-dark'],
      precondition: (lamp) => getLampVerdict(lamp, false),
      requiresApproval: ({ flickers }, target, runs) =>
        flickers && runs > 0 ? `${target} went out again at once` : null,
      call: (target) => ({ kind: 'shell', host: 'house', command: `switch on ${target}` }),
      inverse: () => ({ kind: 'none', why: 'light harms nobody' }),
      isDone: (lamp) => getLampVerdict(lamp, true),
      timeoutMs: 5_000,
    },
    {
      name: 'light',
      describe: (target) => `light ${target}`,
      cures: ['lamp-dark'],
      precondition: (lamp) => getLampVerdict(lamp, false),
      call: (target) => ({ kind: 'http', api: 'house', method: 'POST', path: `/light/${target}` }),
      inverse: () => ({ kind: 'none', why: 'light harms nobody' }),
      isDone: (lamp) => getLampVerdict(lamp, true),
      timeoutMs: 5_000,
    },
  ],
  commandClassifiers: [
    {
      program: 'switch',
      classify: ({ words }) => ({
        kind: 'mutate',
        influence: { touches: [words[2]?.text ?? ''], takesAway: [] },
        reversible: true,
        restorative: true,
      }),
    },
  ],
  httpClassifiers: [
    {
      api: 'house',
      method: 'POST',
      path: /^\/light\//,
      classify: () => ({
        kind: 'mutate',
        influence: { touches: ['lamp'], takesAway: [] },
        reversible: true,
        restorative: true,
      }),
    },
  ],
  rules: [],
  quorum: ({ broken = [] }) => ({
    observedAt: new Date().toISOString(),
    groups: [],
    gap: null,
    members: broken.map((id) => ({ id, alive: 'no', impaired: 'broken' })),
  }),
  identity: (lamp) => [
    { fact: 'serial', value: lamp.serial, compare: 'equal' },
    ...(lamp.process ? [{ fact: 'process', value: lamp.process, compare: 'equal' as const }] : []),
  ],
  summary: (lamp) => [`the lamp is ${lamp.on === null ? 'unknown' : lamp.on ? 'on' : 'off'}`],
  promptContext: '',
});

/** Sets up the mock lamp as a monitored service. `bin` is the directory with the test's `switch` program. */
export function createLampContext(lamp: Lamp, bin: string): SubjectContext<Lamp> {
  const host = createLocalHost({ name: 'house', path: `${bin}:${dirname(execPath)}:/usr/bin:/bin` });
  return {
    subject: LAMP_SUBJECT,
    observer: {
      observe: async () => ({ ...lamp }),
      http: async () => ({ status: 200, body: 'ok', node: 'lamp' }),
      close: async () => {},
    },
    hosts: new Map([['house', host]]),
    endpoints: () => ({}),
    reasoner: { name: 'none', reason: () => Promise.reject(new Error('nobody thinks here')) },
    watch: { sampleMs: 20, graceSamples: 2, clearSamples: 3 },
    times: {
      proof: { samples: 1, windowMs: 1, sampleMs: 1, deadlineMs: 1 },
      stabilityMs: 1,
      remindMs: 1,
      expireMs: 1,
      gateRetryMs: 1,
      gateGiveUpMs: 1,
    },
  };
}
