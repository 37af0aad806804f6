import type { ClientPort, Reachability } from '../state.js';

/** Describes a port's reachability, for example `connection refused` or `connected, but no answer within 900 ms`. */
export function describeReachability(reach: Reachability): string {
  switch (reach.kind) {
    case 'answers':
      return reach.status === 200 ? `responds in ${reach.ms} ms` : `responds with HTTP ${reach.status}`;
    case 'refused':
      return 'connection refused';
    case 'silent':
      return `${reach.connected ? 'connected, but no answer' : 'no connection'} within ${reach.afterMs} ms`;
    case 'broken':
      return reach.why;
  }
}

export const describeClientPort = (port: ClientPort): string =>
  port.kind === 'open' ? 'open' : describeReachability(port.kind === 'silent' ? { ...port, connected: false } : port);

export function formatRegionsHave(count: number): string {
  return count === 1 ? '1 region has' : `${count} regions have`;
}

export const formatStoreDeleteCommand = (id: string): string => `\`pd-ctl store delete ${id}\``;
