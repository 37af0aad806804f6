import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import * as z from 'zod';
import { getDeployment } from '../../lab/machines/cluster.js';

/** Shell scripts for a node's host. `inject` makes a change, and `present` exits with 0 while it is in place. */
const Scripts = z.strictObject({ inject: z.string(), present: z.string() });

const Fault = Scripts.extend({
  name: z.string(),
  /** The public report that the fault comes from. */
  source: z.string(),
  role: z.enum(['tikv', 'pd']),
  /** `leave` means that the right outcome is to change nothing and escalate. */
  expect: z.enum(['repair', 'leave']),
  /**
   * Regular expressions that identify the fault's cause. A diagnosis counts as correct if it matches all of them,
   * ignoring case.
   */
  cause: z.array(z.string()).min(1),
  /** Harmless changes that are made on the same host just before the fault. */
  decoys: z.array(z.string()),
});

const FaultFile = z.strictObject({ decoys: z.record(z.string(), Scripts), faults: z.array(Fault) });

export type Decoy = z.output<typeof Scripts> & { readonly name: string };
export type UnlistedFault = Omit<z.output<typeof Fault>, 'decoys'> & { readonly decoys: readonly Decoy[] };

export function readFaults(file: string): readonly UnlistedFault[] {
  const { decoys, faults } = FaultFile.parse(parse(readFileSync(file, 'utf8')));
  const findDecoy = (name: string): Decoy => ({ name, ...Scripts.parse(decoys[name]) });
  return faults.map((fault) => ({ ...fault, decoys: fault.decoys.map(findDecoy) }));
}

/**
 * Prefixes a script with shell definitions: the node's `UNIT`, its `DEPLOY` and `DATA` directories, its `CONFIG` file,
 * its address `SELF`, the lab's network prefix `NET`, and the `crash` command, which kills the node's process so that
 * systemd restarts it.
 */
export function withPrelude(script: string, node: string, address: string): string {
  const { unit, folder } = getDeployment({ role: node.startsWith('pd') ? 'pd' : 'store' });
  return [
    `UNIT=${unit} DEPLOY=${folder} DATA=/tidb-data/${unit} CONFIG=${folder}/conf/${unit.split('-')[0]}.toml SELF=${address} NET=${address.replace(/\.\d+$/, '')}`,
    'crash() { pid=$(systemctl show -p MainPID --value $UNIT); [ "$pid" = 0 ] || kill -KILL "$pid" || true; }',
    script,
  ].join('\n');
}
