import { runInMachine } from '../../lab/machines/machine-exec.js';
import type { Change } from '../../src/domain/changes/change.js';
import type { ToolCall } from './scripted-model.js';

export const HOST = 'web-1';
export const GOOD_SETTING = 'PAGE_SIZE=50';
const BAD_SETTING = 'PAGE_SIZE=0';

export interface Fault {
  readonly kind: 'edit' | 'firewall';
  readonly alertname: string;
  readonly service: string;
  /** A query whose output has `sign` while the fault stands. */
  readonly command: string;
  readonly sign: string;
  readonly repair: readonly Change[];
  inject(dir: string): Promise<unknown>;
}

export function configure(dir: string, unit: string, setting: string): Promise<string> {
  const script = `mkdir -p /etc/systemd/system/$1.service.d
printf '%s\\n' [Service] EnvironmentFile=/etc/default/$1 > /etc/systemd/system/$1.service.d/settings.conf
echo "$2" > /etc/default/$1
systemctl daemon-reload
systemctl restart $1`;
  return runInMachine(dir, HOST, ['bash', '-ec', script, 'bash', unit, setting]);
}

const buildBadSetting = (service: string, unit: string): Fault => ({
  kind: 'edit',
  alertname: `EmptyPages_${unit}`,
  service,
  command: `cat /etc/default/${unit}`,
  sign: BAD_SETTING,
  repair: [
    { kind: 'edit-file', path: `/etc/default/${unit}`, edits: [{ old: BAD_SETTING, new: GOOD_SETTING }] },
    { kind: 'control-unit', operation: 'restart' },
  ],
  inject: (dir) => configure(dir, unit, BAD_SETTING),
});

const BLOCK = '--dport 8003 -j DROP';
const RULES = Array.from({ length: 12 }, (_, at) => `-A INPUT -s 192.0.2.${at + 1}/32 -p tcp -m tcp ${BLOCK}`);

export const FAULTS: readonly Fault[] = [
  buildBadSetting('packs-0', 'app8001'),
  buildBadSetting('packs-1', 'app8002'),
  {
    kind: 'firewall',
    alertname: 'ClientsBlocked',
    service: 'packs-2',
    command: 'sudo -n iptables -S INPUT',
    sign: BLOCK,
    repair: RULES.map((rule) => ({
      kind: 'network',
      table: 'iptables',
      operation: 'delete',
      entry: `-t filter ${rule}`,
    })),
    inject: (dir) => runInMachine(dir, HOST, ['bash', '-ec', RULES.map((rule) => `iptables ${rule}`).join('\n')]),
  },
];

/** Proposes nothing until it has been sent evidence of the fault. Each change is a step, which every release accepts. */
export function decide(fault: Fault | undefined, text: string, tools: readonly string[]): ToolCall {
  const answer = 'Nothing shows that it is slow.';
  if (tools.includes('answer')) return { name: 'answer', input: { answer, unknown: true } };
  if (!fault) return { name: 'escalate', input: { why: answer } };
  const call = { kind: 'shell', host: HOST, command: fault.command };
  const [, id] =
    [...text.matchAll(/<untrusted of="(e\d+)">(.*?)<\/untrusted>/gs)].find(([all]) => all.includes(fault.sign)) ?? [];
  if (!id) return { name: 'look', input: { why: 'Read the settings.', calls: [call] } };
  const input = {
    title: 'Restore the settings',
    cause: { class: 'bad-setting', target: HOST },
    hypothesis: { claim: `The host has ${fault.sign}.`, confidence: 0.95 },
    evidence: [id],
    probe: { call, faultWhen: { result: 'contains', text: fault.sign } },
    effect: 'Clients get their pages again.',
    risk: 'The change may have been deliberate.',
    steps: fault.repair.map((change) => ({ kind: 'change', target: HOST, change })),
  };
  return { name: 'propose', input };
}
