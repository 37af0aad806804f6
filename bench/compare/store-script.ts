import { getDeployment } from '../../lab/machines/cluster.js';
import { DIFF_API } from '../../src/domain/drift/comparison.js';
import type { ToolCall } from './scripted-model.js';

const { unit, optionsFile } = getDeployment({ role: 'store' });

/**
 * Repairs a store with an added option, added firewall rules or a dead process. It is not told the fault. It proposes
 * nothing until it has been sent the store's comparison, and plans from that.
 */
export function repairStore(text: string): ToolCall {
  const [, store, host] = /VIOLATED NOW\n(?:- .*\n)*?- .*?\b((tikv-\d):\d+)/.exec(text) ?? [];
  if (!store) return { name: 'wait', input: { why: 'No check names a store yet.', seconds: 30 } };
  const path = `/nodes/${encodeURIComponent(store)}`;
  const ids = [...text.matchAll(new RegExp(`^- (e\\d+) .*GET /nodes/${host}\\S* ->`, 'gm'))].map(([, id]) => id);
  const [, id, comparison] =
    [...text.matchAll(/<untrusted of="(e\d+)">(.*?)<\/untrusted>/gs)].findLast(([, of]) => ids.includes(of)) ?? [];
  const repair = comparison && chooseRepair(comparison, store);
  if (!repair)
    return {
      name: 'look',
      input: { why: 'See what changed.', calls: [{ kind: 'http', api: DIFF_API, node: null, path }] },
    };
  const { cause, command, sign, steps } = repair;
  const input = {
    title: `Repair ${store}`,
    cause: { class: cause, target: store },
    hypothesis: { claim: `The comparison of ${store} shows the cause.`, confidence: 0.95 },
    evidence: [id],
    probe: { call: { kind: 'shell', host, command }, faultWhen: { result: 'contains', text: sign } },
    effect: 'The store serves again.',
    risk: 'The store is already out of service.',
    steps,
  };
  return { name: 'propose', input };
}

function chooseRepair(comparison: string, target: string) {
  const toStep = (change: object) => ({ kind: 'change', target, change });
  const option = comparison.includes(optionsFile) && /\+ ?(--[\w-]+=\w+)/.exec(comparison)?.[1];
  if (option) {
    const edit = { kind: 'edit-file', path: optionsFile, edits: [{ old: option, new: '' }] };
    const steps = [edit, { kind: 'control-unit', operation: 'restart' }].map(toStep);
    return { cause: 'unknown-option', command: `cat ${optionsFile}`, sign: option, steps };
  }
  const rules = [...new Set(comparison.match(/(?:INPUT|OUTPUT) -[\w ./-]*? -j DROP/g))];
  if (rules.length > 0) {
    const steps = rules.map((rule) =>
      toStep({ kind: 'network', table: 'iptables', operation: 'delete', entry: `-t filter -A ${rule}` }),
    );
    return { cause: 'firewall-rules', command: 'sudo -n iptables -S', sign: '-j DROP', steps };
  }
  if (!/^process failing/m.test(comparison)) return null;
  const steps = [{ kind: 'action', action: 'start-store', target }];
  return { cause: 'process-dead', command: `systemctl show ${unit} -p MainPID`, sign: 'MainPID=0', steps };
}
